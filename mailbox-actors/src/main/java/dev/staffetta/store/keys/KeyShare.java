package dev.staffetta.store.keys;

import com.google.common.collect.Iterators;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;

/**
 * The keys that a partition has kept in its last split, or has got from it. Until they are cleaned
 * up, its replicas also hold stale copies of the other half's keys, which no reader may see.
 *
 * @param layout right after that split
 */
public record KeyShare(int partition, PartitionLayout layout) {
  /** That of a replica; empty if no split has concerned its partition. */
  public static Optional<KeyShare> of(ReplicaReader replica) {
    return replica
        .get(StoreKeys.share())
        .map(ByteBuffer::wrap)
        .map(
            value ->
                new KeyShare(value.getInt(), new PartitionLayout(value.getInt(), value.getInt())));
  }

  /** The value of {@link StoreKeys#share}. */
  public byte[] toBytes() {
    return ByteBuffer.wrap(new byte[3 * Integer.BYTES])
        .putInt(partition)
        .putInt(layout.initial())
        .putInt(layout.count())
        .array();
  }

  /** A request from a node that knows of fewer partitions may have been routed wrongly. */
  public int epoch() {
    return layout.count();
  }

  /** Whether a key belongs to another partition. */
  public boolean isForeign(byte[] key) {
    return KeyPartitioner.partitionOf(key, layout).orElse(partition) != partition;
  }

  /** A scan without the keys of other partitions. */
  public KeyValueScan filter(KeyValueScan scan) {
    Iterator<KeyValueScan.Pair> own = Iterators.filter(scan, pair -> !isForeign(pair.key()));
    return new KeyValueScan() {
      @Override
      public boolean hasNext() {
        return own.hasNext();
      }

      @Override
      public Pair next() {
        return own.next();
      }

      @Override
      public void close() {
        scan.close();
      }
    };
  }
}
