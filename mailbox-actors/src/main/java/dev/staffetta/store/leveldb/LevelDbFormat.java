package dev.staffetta.store.leveldb;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/** The encodings that LevelDB's logs and tables share. */
final class LevelDbFormat {
  /** The type of an entry that has a value; the other type is a deletion. */
  static final int TYPE_VALUE = 1;

  /** Sequence number (8) and count (4). */
  private static final int BATCH_HEADER_BYTES = 12;

  private LevelDbFormat() {}

  /** Passes on each key of a write-ahead log's record, with its value unless it is deleted. */
  static void forEachChange(byte[] record, BiConsumer<ByteBuffer, Optional<ByteBuffer>> action) {
    ByteBuffer batch = ByteBuffer.wrap(record).position(BATCH_HEADER_BYTES);
    while (batch.hasRemaining()) {
      boolean hasValue = batch.get() == TYPE_VALUE;
      ByteBuffer key = take(batch, readVarint(batch));
      action.accept(key, hasValue ? Optional.of(take(batch, readVarint(batch))) : Optional.empty());
    }
  }

  static int readVarint(ByteBuffer input) {
    int value = 0;
    byte next;
    int shift = 0;
    do {
      next = input.get();
      value |= (next & 0x7F) << shift;
      shift += 7;
    } while (next < 0);
    return value;
  }

  /** Reads bytes without copying them. */
  static ByteBuffer take(ByteBuffer input, int length) {
    ByteBuffer field = input.slice(input.position(), length);
    input.position(input.position() + length);
    return field;
  }

  static byte[] copyOf(ByteBuffer field) {
    byte[] bytes = new byte[field.remaining()];
    field.get(field.position(), bytes);
    return bytes;
  }

  /** LevelDB masks its checksums, because it also stores checksums of data with checksums. */
  static int maskedChecksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }
}
