package dev.staffetta.smtp.message;

import dev.staffetta.mime.HeaderReader;
import dev.staffetta.model.Refusal;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Processes the header of a message as it is spooled: counts hops, and ensures that an empty line
 * ends it, without which some clients cannot parse the message. Used only on the connection's
 * stage.
 */
abstract sealed class IncomingHeaderFilter implements HeaderReader.Listener
    permits InboundHeaderFilter, SubmissionHeaderFilter {
  static final byte[] CRLF = {'\r', '\n'};

  private final HeaderReader reader = new HeaderReader(this);
  private final int maxReceivedFields;
  private int receivedFields;

  /** What goes into the spool next. */
  private ByteArrayOutputStream out = new ByteArrayOutputStream();

  IncomingHeaderFilter(int maxReceivedFields) {
    this.maxReceivedFields = maxReceivedFields;
  }

  /**
   * What the next octets of the message complete.
   *
   * @throws Refusal if it went round in a loop (RFC 5321 6.3)
   */
  final ByteString take(ByteString octets) {
    if (reader.isInBody()) {
      return octets;
    }
    byte[] bytes = octets.toArrayUnsafe();
    reader.offer(bytes, 0, bytes.length);
    return taken();
  }

  /** What was held back; the message has ended. */
  final ByteString finish() {
    reader.finish();
    if (!reader.isInBody()) {
      finishHeader();
    }
    return taken();
  }

  /**
   * Who writes the message, by each field that says so, From first; nobody who is not known here.
   */
  List<AuthorField> authors() {
    return List.of();
  }

  /** Why the message cannot be taken, once it is whole. */
  Optional<SmtpReply> rejection() {
    return Optional.empty();
  }

  private ByteString taken() {
    ByteString taken = ByteString.fromArrayUnsafe(out.toByteArray());
    out = new ByteArrayOutputStream();
    return taken;
  }

  /** The message ended within its header. */
  abstract void finishHeader();

  final ByteArrayOutputStream out() {
    return out;
  }

  /** What follows is text, though no empty line says so. */
  final void endHeader() {
    reader.endHeader();
  }

  final void countHop(String field) {
    receivedFields += field.equals("received") ? 1 : 0;
    if (receivedFields > maxReceivedFields) {
      throw new Refusal(Refusal.Code.LOOP, "too many hops, possible mail loop");
    }
  }

  @Override
  public final void body(byte[] bytes, int from, int to) {
    out.write(bytes, from, to - from);
  }
}
