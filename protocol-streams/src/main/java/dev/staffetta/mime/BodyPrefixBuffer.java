package dev.staffetta.mime;

import java.util.Arrays;

/** Buffers the first bytes of a streamed body for later inspection. Not thread-safe. */
final class BodyPrefixBuffer {
  /** Longer headers are read up to here. */
  private static final int MAX_BYTES = 64 * 1024;

  private final long offset;
  private byte[] bytes = {};

  /**
   * Of a body that begins here in the message.
   *
   * @param offset of its first byte
   */
  BodyPrefixBuffer(long offset) {
    this.offset = offset;
  }

  /**
   * Takes what there is of it in a chunk; of one that was taken already there is nothing more.
   *
   * @param chunkOffset where the chunk's byte {@code from} is in the message
   */
  void take(byte[] chunk, int from, int to, long chunkOffset) {
    long missing = offset + bytes.length - chunkOffset;
    int count = (int) Math.min(MAX_BYTES - bytes.length, to - from - missing);
    if (count > 0) {
      byte[] more = new byte[bytes.length + count];
      System.arraycopy(bytes, 0, more, 0, bytes.length);
      System.arraycopy(chunk, from + (int) missing, more, bytes.length, count);
      bytes = more;
    }
  }

  /** What it began with, where it turned out to have so many bytes. */
  byte[] upTo(long size) {
    return Arrays.copyOf(bytes, (int) Math.min(bytes.length, size));
  }
}
