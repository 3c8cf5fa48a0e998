package dev.staffetta.store.keys;

import java.util.Iterator;

/**
 * Iterates over key-value pairs in ascending key order. For one thread at a time; must be closed.
 */
public interface KeyValueScan extends Iterator<KeyValueScan.Pair>, AutoCloseable {
  /** A key and its value. A carrier only: pairs are not compared. */
  @SuppressWarnings("ArrayRecordComponent")
  record Pair(byte[] key, byte[] value) {}

  @Override
  void close();
}
