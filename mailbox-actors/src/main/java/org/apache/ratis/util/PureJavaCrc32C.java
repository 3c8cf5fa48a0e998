package org.apache.ratis.util;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Replaces Ratis' class of this name, which computes the checksum of every byte of the Raft log
 * from tables. This one uses the CPU's instruction, through the JDK. Both give the same values, so
 * the order of the class path affects only speed; the launcher puts this one first.
 */
public final class PureJavaCrc32C implements Checksum {
  private final CRC32C crc = new CRC32C();

  @Override
  public long getValue() {
    return crc.getValue();
  }

  @Override
  public void reset() {
    crc.reset();
  }

  @Override
  public void update(int octet) {
    crc.update(octet);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
  }

  /** Leaves the buffer's position unchanged, as Ratis' class does. */
  @Override
  public void update(ByteBuffer bytes) {
    crc.update(bytes.duplicate());
  }
}
