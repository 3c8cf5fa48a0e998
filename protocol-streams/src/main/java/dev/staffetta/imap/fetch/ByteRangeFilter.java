package dev.staffetta.imap.fetch;

import org.apache.pekko.util.ByteString;

/** Passes on only a given byte range of a stream. */
final class ByteRangeFilter implements ByteTransform {
  private final SectionRange range;
  private long position;

  ByteRangeFilter(SectionRange range) {
    this.range = range;
  }

  @Override
  public ByteString offer(ByteString chunk) {
    long from = clamp(range.offset() - position, chunk);
    long until = clamp(range.offset() + range.length() - position, chunk);
    position += chunk.size();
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
