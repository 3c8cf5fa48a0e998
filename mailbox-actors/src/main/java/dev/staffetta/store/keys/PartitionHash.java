package dev.staffetta.store.keys;

import java.nio.charset.StandardCharsets;

/** Maps a name to its partition. Stored data depends on this function, so it must never change. */
public final class PartitionHash {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private PartitionHash() {}

  /**
   * Hashes the name's UTF-8 bytes with 64-bit FNV-1a, and mixes the result so that the low bits are
   * uniform too.
   */
  public static int of(String name, int partitions) {
    long hash = FNV_OFFSET;
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * FNV_PRIME;
    }
    hash ^= hash >>> 33;
    hash *= 0xff51afd7ed558ccdL;
    hash ^= hash >>> 33;
    return (int) Long.remainderUnsigned(hash, partitions);
  }
}
