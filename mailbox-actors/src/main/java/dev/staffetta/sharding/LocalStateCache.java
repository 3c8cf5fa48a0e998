package dev.staffetta.sharding;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The state last written by the entities of one type that run on this node, readable without
 * messaging their actors. It is not confirmed against the store, so use it only where data may be a
 * few seconds old. Thread-safe.
 *
 * @param <V> a value
 */
public final class LocalStateCache<V> {
  /**
   * Then its entity is asked once: one that hears nothing is put to sleep, however much it is used.
   */
  static final Duration MAX_AGE = Duration.ofSeconds(5);

  private record PublishedState<V>(Object by, V value, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<String, PublishedState<V>> shown = new ConcurrentHashMap<>();

  public LocalStateCache(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Empty: that entity is to be asked. */
  public Optional<V> of(String entity) {
    return Optional.ofNullable(shown.get(entity))
        .filter(last -> nanos.getAsLong() - last.atNanos() < MAX_AGE.toNanos())
        .map(PublishedState::value);
  }

  /**
   * An entity says what it has now.
   *
   * @param by its incarnation
   */
  public void publish(String entity, Object by, V value) {
    shown.put(entity, new PublishedState<>(by, value, nanos.getAsLong()));
  }

  /** An incarnation ends; its successor may have begun already. */
  public void withdraw(String entity, Object by) {
    shown.computeIfPresent(entity, (key, last) -> last.by().equals(by) ? null : last);
  }
}
