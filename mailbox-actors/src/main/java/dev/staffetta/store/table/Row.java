package dev.staffetta.store.table;

import java.util.Optional;
import java.util.function.Supplier;

/** A row as it was read, or its absence. A transaction can require it to be unchanged. */
public final class Row<K, V> {
  private final Table<K, V> table;
  private final byte[] encodedKey;
  private final Supplier<K> key;
  private final Optional<byte[]> stored;

  Row(Table<K, V> table, byte[] encodedKey, Supplier<K> key, Optional<byte[]> stored) {
    this.table = table;
    this.encodedKey = encodedKey;
    this.key = key;
    this.stored = stored;
  }

  public K key() {
    return key.get();
  }

  public boolean exists() {
    return stored.isPresent();
  }

  /** Decodes the value at each call, so that a damaged row fails only those who use it. */
  public Optional<V> value() {
    return stored.map(bytes -> table.values().decode(bytes, table));
  }

  Table<K, V> table() {
    return table;
  }

  byte[] encodedKey() {
    return encodedKey;
  }

  Optional<byte[]> stored() {
    return stored;
  }
}
