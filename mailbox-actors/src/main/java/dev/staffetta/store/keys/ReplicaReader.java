package dev.staffetta.store.keys;

import java.util.Optional;

/** Reads this node's replica of a partition. Every call may block on the disk. */
public interface ReplicaReader {
  /** The value of a key. */
  Optional<byte[]> get(byte[] key);

  /**
   * The pairs of a range as they stand now, ascending; later writes do not show. Must be closed,
   * and soon: it keeps what is deleted meanwhile on the disk.
   */
  KeyValueScan scan(KeyRange range);

  /** The first key that begins with {@code prefix}. */
  default Optional<byte[]> firstKey(byte[] prefix) {
    try (KeyValueScan scan = scan(KeyRange.beginningWith(prefix))) {
      return scan.hasNext() ? Optional.of(scan.next().key()) : Optional.empty();
    }
  }
}
