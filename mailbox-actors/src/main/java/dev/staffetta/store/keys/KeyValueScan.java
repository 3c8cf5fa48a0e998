package dev.staffetta.store.keys;

import java.util.Iterator;
import java.util.function.Supplier;

/** Iterates over key-value pairs in ascending key order. Not thread-safe; must be closed. */
public interface KeyValueScan extends Iterator<KeyValueScan.Pair>, AutoCloseable {
  /** A key and its value. */
  final class Pair {
    private final byte[] key;
    private final Supplier<byte[]> value;

    public Pair(byte[] key, byte[] value) {
      this(key, () -> value);
    }

    /** Creates a pair whose value is read lazily. */
    public Pair(byte[] key, Supplier<byte[]> value) {
      this.key = key;
      this.value = value;
    }

    public byte[] key() {
      return key;
    }

    /**
     * Returns the value. A content chunk's value is read from disk, which works only while the scan
     * is open.
     */
    public byte[] value() {
      return value.get();
    }
  }

  @Override
  void close();
}
