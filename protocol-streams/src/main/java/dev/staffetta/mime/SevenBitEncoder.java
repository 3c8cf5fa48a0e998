package dev.staffetta.mime;

import dev.staffetta.mime.PartRange.Kind;
import dev.staffetta.mime.SevenBitEncodingPlan.Change;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Encodes a message according to its {@link SevenBitEncodingPlan}, chunk by chunk. Not thread-safe.
 */
public final class SevenBitEncoder {
  private final SevenBitEncodingPlan form;
  private final List<PartRange> segments;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private int current;
  private long offset;

  /** Of the current segment, where it changes. */
  private Optional<PartHeaderRewriter> header = Optional.empty();

  private Optional<TransferDecoder> decoder = Optional.empty();
  private Optional<TransferEncoder> encoder = Optional.empty();

  SevenBitEncoder(SevenBitEncodingPlan form) {
    this.form = form;
    this.segments = form.segments();
    enter();
  }

  /** What the next chunk of the message completes. */
  public ByteString offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    int at = 0;
    while (at < bytes.length && current < segments.size()) {
      int to = (int) Math.min(bytes.length, at + (segments.get(current).end() - offset));
      take(bytes, at, to);
      offset += to - at;
      at = to;
      leaveEnded();
    }
    out.write(bytes, at, bytes.length - at);
    return written();
  }

  /** What was held back; the message has ended. */
  public ByteString finish() {
    leaveEnded();
    return written();
  }

  private ByteString written() {
    ByteString written = ByteString.fromArrayUnsafe(out.toByteArray());
    out.reset();
    return written;
  }

  private void leaveEnded() {
    while (current < segments.size() && offset >= segments.get(current).end()) {
      leave();
      current++;
      enter();
    }
  }

  private void enter() {
    header = Optional.empty();
    decoder = Optional.empty();
    encoder = Optional.empty();
    if (current == segments.size() || form.change(current).isEmpty()) {
      return;
    }
    Change change = form.change(current).get();
    PartRange segment = segments.get(current);
    if (segment.kind() == Kind.HEADER) {
      header =
          Optional.of(
              new PartHeaderRewriter(
                  segment.isOfMessage() && change.isRecoded(),
                  change.encoding(),
                  change.dropsEncoding(),
                  out));
    } else {
      decoder = Optional.of(TransferDecoder.of(segment.part().encoding()));
      encoder =
          change
              .encoding()
              .map(
                  name ->
                      name.equals("base64") ? new Base64Encoder() : new QuotedPrintableEncoder());
    }
  }

  private void take(byte[] bytes, int from, int to) {
    if (header.isPresent()) {
      header.get().take(bytes, from, to);
    } else if (encoder.isPresent()) {
      byte[] octets = decoder.orElseThrow().decode(bytes, from, to);
      encoder.get().encode(octets, 0, octets.length, out);
    } else if (segments.get(current).kind() == Kind.BETWEEN
        && form.width() == SevenBitEncodingPlan.Width.SEVEN_BIT) {
      // Text before, between and behind parts, which nobody shows (RFC 2046 5.1.1).
      for (int i = from; i < to; i++) {
        out.write(bytes[i] < 0 ? '?' : bytes[i]);
      }
    } else {
      out.write(bytes, from, to - from);
    }
  }

  private void leave() {
    header.ifPresent(PartHeaderRewriter::finish);
    if (encoder.isPresent()) {
      byte[] octets = decoder.orElseThrow().finish();
      encoder.get().encode(octets, 0, octets.length, out);
      encoder.get().finish(out, form.isLastBody(current));
    }
  }
}
