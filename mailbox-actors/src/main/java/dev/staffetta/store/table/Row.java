package dev.staffetta.store.table;

import java.util.HexFormat;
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
    return stored.flatMap(bytes -> table.values().decode(encodedKey, bytes, table));
  }

  /** The size of the stored value; 0 if there is none. */
  public int sizeInBytes() {
    return stored.map(bytes -> bytes.length).orElse(0);
  }

  /** The stored key in hexadecimal. It names the task of a row that may not be decodable. */
  public String hexKey() {
    return HexFormat.of().formatHex(encodedKey);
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
