package dev.staffetta.jmap.mail;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.TransferDecoder;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Computes the size of parts without their transfer encoding. For base64 in lines, as all mail
 * clients send it, reading the end is enough; anything else is decoded.
 */
final class DecodedSizeCalculator {
  /** Enough for the last line end and what fills up the last word. */
  private static final int TAIL_BYTES = 8;

  /** What is more is reckoned: base64 of that size with a fault in it is no file anyway. */
  private static final long MAX_DECODED_BYTES = 4L * 1024 * 1024;

  private DecodedSizeCalculator() {}

  /** A stretch of a message, in bytes. */
  record PartRange(long offset, int length) {}

  /** What is read for the size of a part, where it is little and no more than that. */
  static Optional<PartRange> rangeToRead(BodyPart part) {
    int tail = (int) Math.min(TAIL_BYTES, part.bodySize());
    return tail > 0 && part.encoding().orElse("").equals("base64")
        ? Optional.of(new PartRange(part.bodyOffset() + part.bodySize() - tail, tail))
        : Optional.empty();
  }

  static CompletionStage<Long> of(BodyPart part, MessageByteSource message) {
    if (TransferDecoder.isIdentity(part.encoding()) || part.bodySize() == 0) {
      return CompletableFuture.completedStage(part.bodySize());
    }
    long tail = Math.min(TAIL_BYTES, part.bodySize());
    return part.encoding().orElse("").equals("base64")
        ? message
            .read(part.bodyOffset() + part.bodySize() - tail, tail)
            .thenCompose(end -> ofBase64(part, end.utf8String(), message))
        : decodedSize(part, message);
  }

  private static CompletionStage<Long> ofBase64(
      BodyPart part, String end, MessageByteSource message) {
    boolean isEnded = end.endsWith("\n");
    int lineEnd = end.endsWith("\n") && !end.endsWith("\r\n") ? 1 : 2;
    long letters = part.bodySize() - lineEnd * (isEnded ? part.lines() : part.lines() - 1);
    int filled = (int) end.chars().filter(c -> c == '=').count();
    return letters % 4 == 0 && letters > 0 && filled <= 2
        ? CompletableFuture.completedStage(letters / 4 * 3 - filled)
        : decodedSize(part, message);
  }

  private static CompletionStage<Long> decodedSize(BodyPart part, MessageByteSource message) {
    return part.bodySize() > MAX_DECODED_BYTES
        ? CompletableFuture.completedStage(part.bodySize())
        : message
            .read(part.bodyOffset(), part.bodySize())
            .thenApply(bytes -> (long) decoded(part, bytes).size());
  }

  /** A part's body without its encoding. */
  static ByteString decoded(BodyPart part, ByteString body) {
    TransferDecoder decoder = TransferDecoder.of(part.encoding());
    ByteString start =
        ByteString.fromArrayUnsafe(decoder.decode(body.toArrayUnsafe(), 0, body.size()));
    return start.concat(ByteString.fromArrayUnsafe(decoder.finish()));
  }
}
