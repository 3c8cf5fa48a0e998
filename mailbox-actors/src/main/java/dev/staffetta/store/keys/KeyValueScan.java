package dev.staffetta.store.keys;

import java.util.Iterator;
import java.util.function.Supplier;

/**
 * Iterates over key-value pairs in ascending key order. For one thread at a time; must be closed.
 */
public interface KeyValueScan extends Iterator<KeyValueScan.Pair>, AutoCloseable {
  /** A key and its value. */
  final class Pair {
    private final byte[] key;
    private final Supplier<byte[]> value;

    public Pair(byte[] key, byte[] value) {
      this(key, () -> value);
    }

    /** With a value that is read only when it is asked for. */
    public Pair(byte[] key, Supplier<byte[]> value) {
      this.key = key;
      this.value = value;
    }

    public byte[] key() {
      return key;
    }

    /** That of a content's chunk is read from the disk, and only while the scan is open. */
    public byte[] value() {
      return value.get();
    }
  }

  @Override
  void close();
}
