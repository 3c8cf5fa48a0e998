package dev.staffetta.store.table;

/** Names a row of any table; see {@link Tables#readTogether}. */
public record RowKey<K, V>(Table<K, V> table, K key) {
  byte[] encode() {
    return table.encode(key);
  }
}
