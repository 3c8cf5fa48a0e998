package dev.staffetta.store.table;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rows of one read, which may be of several tables. Immutable. */
public final class Rows {
  private final Map<ByteBuffer, Optional<byte[]>> storedByKey = new HashMap<>();

  Rows(List<byte[]> keys, List<Optional<byte[]>> values) {
    for (int i = 0; i < keys.size(); i++) {
      storedByKey.put(ByteBuffer.wrap(keys.get(i)), values.get(i));
    }
  }

  /** One of the rows that were asked for. */
  public <K, V> Row<K, V> get(Table<K, V> table, K key) {
    Optional<byte[]> stored = storedByKey.get(ByteBuffer.wrap(table.encode(key)));
    if (stored == null) {
      throw new IllegalArgumentException("this row of the table " + table + " has not been read");
    }
    return table.row(key, stored);
  }

  public <K, V> Optional<V> find(Table<K, V> table, K key) {
    return get(table, key).value();
  }

  /** The value of a counter; 0 if it has no row. */
  public <K> long count(Table<K, Long> counters, K key) {
    return find(counters, key).orElse(0L);
  }
}
