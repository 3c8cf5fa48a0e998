package dev.staffetta.jmap.mail.index;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The checksum at the end of a stored index record. Most bytes would decode as some record, and
 * give wrong results instead of a rebuild.
 */
final class RecordChecksum {
  private RecordChecksum() {}

  static byte[] append(byte[] key, byte[] value) {
    return Bytes.concat(value, Ints.toByteArray(of(key, value)));
  }

  /** Returns the value without its checksum, or throws {@link DamagedIndexException}. */
  static byte[] verify(byte[] key, byte[] stored) {
    int length = stored.length - Integer.BYTES;
    DamagedIndexException.check(length > 0, "a record is truncated");
    byte[] value = Arrays.copyOf(stored, length);
    DamagedIndexException.check(
        ByteBuffer.wrap(stored).getInt(length) == of(key, value), "a record has a wrong checksum");
    return value;
  }

  private static int of(byte[] key, byte[] value) {
    CRC32C checksum = new CRC32C();
    checksum.update(key);
    checksum.update(value);
    return (int) checksum.getValue();
  }
}
