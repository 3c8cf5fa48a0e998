package dev.staffetta.store.volume;

import com.google.common.primitives.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where this replica stores a chunk.
 *
 * @param size the size of the chunk's record in bytes
 */
record ChunkPointer(ChunkVersion chunk, int volume, int offset, int size) {
  private static final int ENCODED_BYTES = 3 * Integer.BYTES + ChunkChecksum.BYTES;

  /** Decodes a pointer from the chunk's key and the result of {@link #toBytes}. */
  static ChunkPointer fromBytes(byte[] key, byte[] bytes) {
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    return new ChunkPointer(
        ChunkVersion.of(key, ChunkChecksum.fromLong(fields.getLong())),
        fields.getInt(),
        fields.getInt(),
        fields.getInt());
  }

  /** The inverse of {@link #toBytesWithKey}. */
  static ChunkPointer fromBytesWithKey(byte[] bytes) {
    return fromBytes(Arrays.copyOfRange(bytes, ENCODED_BYTES, bytes.length), bytes);
  }

  byte[] toBytes() {
    return ByteBuffer.wrap(new byte[ENCODED_BYTES])
        .putLong(chunk.checksum().toLong())
        .putInt(volume)
        .putInt(offset)
        .putInt(size)
        .array();
  }

  byte[] toBytesWithKey() {
    return Bytes.concat(toBytes(), chunk.key());
  }

  boolean isPlaceholder() {
    return size == ChunkRecord.HEADER_BYTES && chunk.checksum().length() > 0;
  }
}
