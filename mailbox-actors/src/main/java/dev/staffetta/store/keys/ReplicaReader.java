package dev.staffetta.store.keys;

import com.google.common.collect.Streams;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads this node's replica of a partition. Every call but {@link #cached} may block on the disk.
 */
public interface ReplicaReader {
  Optional<byte[]> get(byte[] key);

  /** The value that {@link #get} would return, if it is in memory; otherwise empty. */
  default Optional<byte[]> cached(byte[] key) {
    return Optional.empty();
  }

  /**
   * Starts to record the writes to a {@linkplain CounterWatch#groupOf group} of {@linkplain
   * StoreKeys#isCounter counters}, and ends its previous watch. A watch needs no closing.
   */
  default CounterWatch watch(byte[] group) {
    return new CounterWatch();
  }

  /**
   * Scans a snapshot of a range in ascending order; later writes are not visible. Close the scan
   * promptly: it keeps data that is deleted meanwhile on disk.
   */
  KeyValueScan scan(KeyRange range);

  /** The first key that begins with {@code prefix}. */
  default Optional<byte[]> firstKey(byte[] prefix) {
    try (KeyValueScan scan = scan(KeyRange.beginningWith(prefix))) {
      return scan.hasNext() ? Optional.of(scan.next().key()) : Optional.empty();
    }
  }

  /** The first pairs of a range, with their values read. */
  default List<KeyValueScan.Pair> first(KeyRange range, int limit) {
    return take(range, limit, pair -> new KeyValueScan.Pair(pair.key(), pair.value()));
  }

  default List<byte[]> firstKeys(KeyRange range, int limit) {
    return take(range, limit, KeyValueScan.Pair::key);
  }

  private <T> List<T> take(KeyRange range, int limit, Function<KeyValueScan.Pair, T> convert) {
    try (KeyValueScan scan = scan(range)) {
      return Streams.stream(scan).limit(limit).map(convert).toList();
    }
  }
}
