package dev.staffetta.store.volume;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The length and CRC-32C of a chunk's plain bytes, which are the same on every replica. */
public record ChunkChecksum(int length, int crc) {
  static final int BYTES = Long.BYTES;

  public static ChunkChecksum of(byte[] value) {
    return of(value, 0, value.length);
  }

  public static ChunkChecksum of(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return new ChunkChecksum(to - from, (int) crc.getValue());
  }

  /** The inverse of {@link #toLong}. */
  public static ChunkChecksum fromLong(long packed) {
    return new ChunkChecksum((int) (packed >>> Integer.SIZE), (int) packed);
  }

  /** The inverse of {@link #toBytes}. */
  public static ChunkChecksum fromBytes(byte[] bytes) {
    return fromLong(ByteBuffer.wrap(bytes).getLong());
  }

  public long toLong() {
    return ((long) length << Integer.SIZE) | Integer.toUnsignedLong(crc);
  }

  byte[] toBytes() {
    return ByteBuffer.wrap(new byte[BYTES]).putLong(toLong()).array();
  }
}
