package dev.staffetta.jmap.blob;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.mail.EmailBlob;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Opens blobs and streams byte ranges of them. */
final class BlobSlicer {
  private BlobSlicer() {}

  /** Opens a blob; empty if there is none with this id. */
  static CompletionStage<Optional<EmailBlob.OpenBlob>> open(
      JmapCallContext context, String blobId) {
    return BlobResolver.open(
        context.unrestrictedPorts(),
        context.access(),
        context.created().resolveOrKeep(blobId),
        context.readBudget());
  }

  /**
   * A byte range of a stream. Fails with {@link IllegalArgumentException} if the stream ends before
   * the range does (RFC 9404 4.1).
   *
   * @param length empty means up to the end
   */
  static Source<ByteString, ?> slice(
      Source<ByteString, ?> bytes, long offset, Optional<Long> length) {
    long end = length.map(wanted -> offset + wanted).orElse(Long.MAX_VALUE);
    return bytes
        .map(Optional::of)
        .concat(Source.single(Optional.empty()))
        .statefulMap(
            () -> 0L,
            (before, chunk) -> {
              if (chunk.isEmpty() && before < (length.isEmpty() ? offset : end)) {
                throw new IllegalArgumentException(
                    "the range exceeds the blob size of " + before + " octets");
              }
              ByteString data = chunk.orElse(ByteString.emptyByteString());
              long after = before + data.size();
              int from = (int) Math.min(data.size(), Math.max(0, offset - before));
              int to = (int) Math.min(data.size(), Math.max(0, end - before));
              return Pair.create(
                  after,
                  new Slice(
                      from < to ? data.slice(from, to) : ByteString.emptyByteString(),
                      before >= end));
            },
            before -> Optional.empty())
        .takeWhile(slice -> !slice.isPastEnd())
        .map(Slice::bytes)
        .filter(slice -> !slice.isEmpty());
  }

  private record Slice(ByteString bytes, boolean isPastEnd) {}
}
