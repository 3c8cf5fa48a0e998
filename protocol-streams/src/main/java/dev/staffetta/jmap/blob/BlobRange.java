package dev.staffetta.jmap.blob;

import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.mail.EmailBlob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * A byte range of a blob, read as a stream. A client may want only a few bytes, the size or a
 * digest of a large blob (RFC 9404 4.2), and no more than that is ever held in memory.
 *
 * @param bytes none, where only digests or the size are wanted
 * @param isTruncated whether the blob ends before the stretch does
 * @param digests of the stretch, by their names
 */
record BlobRange(
    ByteString bytes, boolean isTruncated, long sizeOfBlob, Map<String, String> digests) {
  /**
   * What is asked of each blob.
   *
   * @param length empty: up to the end
   * @param digests names of {@link BlobDigester#NAMES}
   */
  record RangeRequest(
      long offset, Optional<Long> length, boolean isDataWanted, List<String> digests) {
    long end() {
      return length.map(wanted -> offset + wanted).orElse(Long.MAX_VALUE);
    }
  }

  /**
   * Reads one.
   *
   * @param most bytes that there is room for
   */
  static CompletionStage<BlobRange> read(
      RangeRequest wanted, EmailBlob.OpenBlob blob, long most, Materializer materializer) {
    RangeCollector reading = new RangeCollector(wanted, most);
    return blob.bytes()
        // How large a blob is without its encoding, only its end tells.
        .takeWhile(chunk -> blob.size().isEmpty() || reading.size < wanted.end())
        .runWith(Sink.foreach(reading::offer), materializer)
        .thenApply(done -> reading.finish(blob.size().orElse(reading.size)));
  }

  /** What was read so far; used by one stream. */
  private static final class RangeCollector {
    private final RangeRequest wanted;
    private final long most;
    private final BlobDigester digests;
    private final ByteStringBuilder bytes = new ByteStringBuilder();
    private long size;

    RangeCollector(RangeRequest wanted, long most) {
      this.wanted = wanted;
      this.most = most;
      this.digests = new BlobDigester(wanted.digests());
    }

    void offer(ByteString chunk) {
      int from = (int) Math.min(chunk.size(), Math.max(0, wanted.offset() - size));
      int to = (int) Math.min(chunk.size(), Math.max(from, wanted.end() - size));
      size += chunk.size();
      ByteString some = chunk.slice(from, to);
      digests.update(some.toArrayUnsafe());
      if (wanted.isDataWanted()) {
        if (bytes.length() + some.size() > most) {
          throw new JmapMethodException(
              "requestTooLarge", "request a smaller range, or download the blob");
        }
        bytes.append(some);
      }
    }

    BlobRange finish(long sizeOfBlob) {
      boolean isTruncated =
          wanted.offset() > sizeOfBlob
              || (wanted.length().isPresent() && wanted.end() > sizeOfBlob);
      return new BlobRange(bytes.result(), isTruncated, sizeOfBlob, digests.finish());
    }
  }
}
