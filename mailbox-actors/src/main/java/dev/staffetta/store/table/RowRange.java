package dev.staffetta.store.table;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.Arrays;
import java.util.List;

/** Consecutive rows of a table, in the order of their stored keys. Immutable. */
public final class RowRange<K, V> {
  private final Table<K, V> table;
  private final KeyRange keys;

  RowRange(Table<K, V> table, KeyRange keys) {
    this.table = table;
    this.keys = keys;
  }

  /** The rows of this range that follow a key. */
  public RowRange<K, V> after(K key) {
    return after(table.encode(key));
  }

  /** The rows of this range that precede a key. */
  public RowRange<K, V> before(K key) {
    return within(new KeyRange(keys.from(), table.encode(key)));
  }

  /** Reads the first rows from a local replica or a backup. Blocks. */
  public List<Row<K, V>> read(ReplicaReader reader, int limit) {
    return rows(reader.first(keys, limit));
  }

  RowRange<K, V> after(byte[] encodedKey) {
    return within(keys.after(encodedKey));
  }

  List<Row<K, V>> rows(List<KeyValueScan.Pair> pairs) {
    return pairs.stream().map(table::row).toList();
  }

  boolean isEmpty() {
    return Arrays.compareUnsigned(keys.from(), keys.to()) >= 0;
  }

  Table<K, V> table() {
    return table;
  }

  KeyRange keys() {
    return keys;
  }

  /** A cursor comes from a client, and must not lead out of the range. */
  private RowRange<K, V> within(KeyRange bounds) {
    return new RowRange<>(
        table, keys.intersect(bounds).orElseGet(() -> new KeyRange(keys.from(), keys.from())));
  }
}
