package dev.staffetta.authentication;

import dev.staffetta.mime.HeaderReader;
import java.io.ByteArrayOutputStream;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/**
 * Streaming filter that removes from an inbound message every Authentication-Results field that
 * claims to come from this server (RFC 8601 5). No other octet changes. Buffers the beginning of
 * one field. Used by one thread at a time.
 */
public final class ForgedResultsFilter implements HeaderReader.Listener {
  /** A message passes a few servers; of more such fields none is read, and none stays. */
  private static final int MAX_FIELDS = 100;

  private enum Field {
    KEPT,
    REMOVED,
    /** So far nobody knows who it says it is of. */
    HELD
  }

  private final Set<String> ours;
  private final HeaderReader reader = new HeaderReader(this);
  private Field field = Field.KEPT;
  private int fields;
  private AuthServIdMatcher server;
  private final ByteArrayOutputStream held = new ByteArrayOutputStream();

  /** What the message leaves so far. */
  private ByteArrayOutputStream out = new ByteArrayOutputStream();

  /**
   * @param ours names by which we say what we checked
   */
  public ForgedResultsFilter(Set<String> ours) {
    this.ours =
        ours.stream().map(AuthServIdMatcher::normalize).collect(Collectors.toUnmodifiableSet());
    this.server = new AuthServIdMatcher(this.ours);
  }

  /** What the next octets of the message leave. */
  public ByteString filter(ByteString octets) {
    if (reader.isInBody()) {
      return octets;
    }
    byte[] bytes = octets.toArrayUnsafe();
    reader.offer(bytes, 0, bytes.length);
    return taken();
  }

  /** What was held back; the message has ended. */
  public ByteString finish() {
    reader.finish();
    endField();
    return taken();
  }

  private ByteString taken() {
    ByteString taken = ByteString.fromArrayUnsafe(out.toByteArray());
    out = new ByteArrayOutputStream();
    return taken;
  }

  @Override
  public void field(String name, byte[] bytes, int from, int to) {
    endField();
    if (name.equals("authentication-results")) {
      fields++;
      field = fields > MAX_FIELDS ? Field.REMOVED : Field.HELD;
      server = new AuthServIdMatcher(ours);
    }
    write(bytes, from, to);
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    write(bytes, from, to);
    if (field == Field.HELD && server.offer(bytes, from, to)) {
      decide(server.isMatch());
    }
  }

  private void write(byte[] bytes, int from, int to) {
    if (field == Field.HELD) {
      held.write(bytes, from, to - from);
    } else if (field == Field.KEPT) {
      out.write(bytes, from, to - from);
    }
  }

  private void decide(boolean isOurs) {
    field = isOurs ? Field.REMOVED : Field.KEPT;
    if (!isOurs) {
      out.writeBytes(held.toByteArray());
    }
    held.reset();
  }

  private void endField() {
    if (field == Field.HELD) {
      decide(server.isMatch());
    }
    field = Field.KEPT;
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    endField();
    out.write(bytes, from, to - from);
  }

  @Override
  public void body(byte[] bytes, int from, int to) {
    out.write(bytes, from, to - from);
  }
}
