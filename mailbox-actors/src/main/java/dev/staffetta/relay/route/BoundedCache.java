package dev.staffetta.relay.route;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An LRU cache bounded both in entries and in bytes, since senders choose the domains and domain
 * owners choose what these publish. Thread-safe.
 */
final class BoundedCache<K, V> {
  private final int most;
  private final long mostBytes;
  private final Map<K, WeightedValue<V>> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  private record WeightedValue<V>(V value, int bytes) {}

  BoundedCache(int most, long mostBytes) {
    this.most = most;
    this.mostBytes = mostBytes;
  }

  synchronized Optional<V> find(K key) {
    return Optional.ofNullable(kept.get(key)).map(WeightedValue::value);
  }

  /**
   * Keeps a value in place of the one before.
   *
   * @param weight about what it takes of the memory, with its key, in bytes
   */
  synchronized void put(K key, V value, int weight) {
    remove(key);
    kept.put(key, new WeightedValue<>(value, weight));
    bytes += weight;
    Iterator<WeightedValue<V>> eldest = kept.values().iterator();
    while (kept.size() > most || bytes > mostBytes) {
      bytes -= eldest.next().bytes();
      eldest.remove();
    }
  }

  synchronized void remove(K key) {
    WeightedValue<V> before = kept.remove(key);
    bytes -= before == null ? 0 : before.bytes();
  }

  synchronized int size() {
    return kept.size();
  }

  synchronized long bytes() {
    return bytes;
  }
}
