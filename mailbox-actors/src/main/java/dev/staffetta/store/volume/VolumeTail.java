package dev.staffetta.store.volume;

import java.nio.ByteBuffer;

/**
 * The end of a volume that is being appended to.
 *
 * @param durable the offset up to which it has been fsynced
 */
record VolumeTail(int volume, int durable, int end) {
  /** The tail before the first volume is created. */
  static final VolumeTail NONE = new VolumeTail(0, 0, 0);

  static VolumeTail fromBytes(ByteBuffer fields) {
    return new VolumeTail(fields.getInt(), fields.getInt(), fields.getInt());
  }

  byte[] toBytes() {
    return ByteBuffer.wrap(new byte[3 * Integer.BYTES])
        .putInt(volume)
        .putInt(durable)
        .putInt(end)
        .array();
  }
}
