package dev.staffetta.store.volume;

import java.nio.ByteBuffer;

/**
 * What a replica records about one volume.
 *
 * @param size the size of the file in bytes
 * @param liveBytes the size of the records that pointers refer to
 * @param deadSinceMillis when the first record became garbage; 0 if none has
 * @param verifiedRound the last verification round that has read the volume
 * @param damagedChunks the chunks that could not be read or repaired at the last check
 * @param isOpen whether it may be appended to, so that after a crash the file may be longer than
 *     {@code size}
 */
record VolumeStats(
    long size,
    long liveBytes,
    long deadSinceMillis,
    long verifiedRound,
    int damagedChunks,
    boolean isOpen) {
  static final VolumeStats NEW = new VolumeStats(0, 0, 0, 0, 0, true);

  private static final int ENCODED_BYTES = 4 * Long.BYTES + Integer.BYTES + 1;

  static VolumeStats fromBytes(byte[] bytes) {
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    return new VolumeStats(
        fields.getLong(),
        fields.getLong(),
        fields.getLong(),
        fields.getLong(),
        fields.getInt(),
        fields.get() != 0);
  }

  byte[] toBytes() {
    return ByteBuffer.wrap(new byte[ENCODED_BYTES])
        .putLong(size)
        .putLong(liveBytes)
        .putLong(deadSinceMillis)
        .putLong(verifiedRound)
        .putInt(damagedChunks)
        .put((byte) (isOpen ? 1 : 0))
        .array();
  }

  long deadBytes() {
    return size - liveBytes;
  }

  boolean hasGarbage(long untilMillis) {
    return deadBytes() > 0 && deadSinceMillis <= untilMillis;
  }

  VolumeStats withSize(long bytes) {
    return new VolumeStats(
        Math.max(size, bytes), liveBytes, deadSinceMillis, verifiedRound, damagedChunks, isOpen);
  }

  VolumeStats plus(ChunkPointer live) {
    return new VolumeStats(
        Math.max(size, (long) live.offset() + live.size()),
        liveBytes + live.size(),
        deadSinceMillis,
        verifiedRound,
        damagedChunks + (live.isPlaceholder() ? 1 : 0),
        isOpen);
  }

  VolumeStats minus(ChunkPointer dead) {
    return new VolumeStats(
        size, liveBytes - dead.size(), deadSinceMillis, verifiedRound, damagedChunks, isOpen);
  }

  /** Starts the deadline for erasure if there is garbage. */
  VolumeStats datedAt(long nowMillis) {
    long since = deadBytes() == 0 ? 0 : deadSinceMillis == 0 ? nowMillis : deadSinceMillis;
    return new VolumeStats(size, liveBytes, since, verifiedRound, damagedChunks, isOpen);
  }

  VolumeStats checked(long round, int damaged) {
    return new VolumeStats(
        size, liveBytes, deadSinceMillis, Math.max(verifiedRound, round), damaged, isOpen);
  }

  VolumeStats sealed() {
    return new VolumeStats(size, liveBytes, deadSinceMillis, verifiedRound, damagedChunks, false);
  }
}
