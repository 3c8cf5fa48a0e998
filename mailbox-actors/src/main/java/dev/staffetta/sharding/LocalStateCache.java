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
 * @param <V> the cached state's type
 */
public final class LocalStateCache<V> {
  /**
   * After this time the entity is asked again, because one that gets no messages is passivated,
   * however much its cached state is used.
   */
  static final Duration MAX_AGE = Duration.ofSeconds(5);

  private record PublishedState<V>(Object incarnation, V value, long atNanos) {}

  private final LongSupplier nanoTime;
  private final Map<String, PublishedState<V>> statesByEntity = new ConcurrentHashMap<>();

  public LocalStateCache(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** An entity's cached state; empty if the entity must be asked. */
  public Optional<V> of(String entity) {
    return Optional.ofNullable(statesByEntity.get(entity))
        .filter(last -> nanoTime.getAsLong() - last.atNanos() < MAX_AGE.toNanos())
        .map(PublishedState::value);
  }

  /**
   * Publishes an entity's current state.
   *
   * @param incarnation the publishing incarnation
   */
  public void publish(String entity, Object incarnation, V value) {
    statesByEntity.put(entity, new PublishedState<>(incarnation, value, nanoTime.getAsLong()));
  }

  /**
   * Removes the state of an incarnation that stops, unless its successor has already replaced it.
   */
  public void withdraw(String entity, Object incarnation) {
    statesByEntity.computeIfPresent(
        entity, (key, last) -> last.incarnation().equals(incarnation) ? null : last);
  }
}
