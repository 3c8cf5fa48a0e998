package dev.staffetta.imap.fetch;

import org.apache.pekko.util.ByteString;

/** Passes on only a given byte range of a stream. */
final class ByteRangeFilter implements ByteTransform {
  private final SectionRange stretch;
  private long at;

  ByteRangeFilter(SectionRange stretch) {
    this.stretch = stretch;
  }

  @Override
  public ByteString offer(ByteString chunk) {
    long from = clamp(stretch.offset() - at, chunk);
    long until = clamp(stretch.offset() + stretch.length() - at, chunk);
    at += chunk.size();
    return chunk.slice((int) from, (int) until);
  }

  private static long clamp(long index, ByteString chunk) {
    return Math.max(0, Math.min(chunk.size(), index));
  }

  @Override
  public ByteString finish() {
    return ByteString.emptyByteString();
  }
}
