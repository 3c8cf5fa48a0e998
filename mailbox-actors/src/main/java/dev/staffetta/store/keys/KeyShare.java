package dev.staffetta.store.keys;

import com.google.common.collect.Iterators;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;

/**
 * The keys that a partition kept in, or received from, its last split. Until they are cleaned up,
 * its replicas also hold stale copies of the other half's keys, which no reader may see.
 *
 * @param layout the layout right after that split
 */
public record KeyShare(int partition, PartitionLayout layout) {
  /** Reads a replica's share; empty if its partition has not been part of a split. */
  public static Optional<KeyShare> of(ReplicaReader replica) {
    return replica.get(StoreKeys.share()).map(KeyShare::decode);
  }

  /** Whether a value of {@link StoreKeys#share} can be decoded. */
  public static boolean isValid(byte[] value) {
    try {
      decode(value);
      return true;
    } catch (BufferUnderflowException | IllegalArgumentException invalid) {
      return false;
    }
  }

  private static KeyShare decode(byte[] bytes) {
    ByteBuffer value = ByteBuffer.wrap(bytes);
    return new KeyShare(value.getInt(), new PartitionLayout(value.getInt(), value.getInt()));
  }

  /** The value of {@link StoreKeys#share}. */
  public byte[] toBytes() {
    return ByteBuffer.wrap(new byte[3 * Integer.BYTES])
        .putInt(partition)
        .putInt(layout.initial())
        .putInt(layout.count())
        .array();
  }

  /**
   * The partition count after the split. A request from a node that knows of fewer partitions may
   * have been misrouted.
   */
  public int epoch() {
    return layout.count();
  }

  /** Whether a key belongs to another partition. */
  public boolean isForeign(byte[] key) {
    return KeyPartitioner.partitionOf(key, layout).orElse(partition) != partition;
  }

  /** A scan without the keys of other partitions. */
  public KeyValueScan filter(KeyValueScan scan) {
    Iterator<KeyValueScan.Pair> ownPairs = Iterators.filter(scan, pair -> !isForeign(pair.key()));
    return new KeyValueScan() {
      @Override
      public boolean hasNext() {
        return ownPairs.hasNext();
      }

      @Override
      public Pair next() {
        return ownPairs.next();
      }

      @Override
      public void close() {
        scan.close();
      }
    };
  }
}
