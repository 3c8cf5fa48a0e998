package dev.staffetta.sharding;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * What the entities of a kind that run on this node have written last, to be looked at without a
 * word to their actors. Nobody confirms it, so it is only for what may be some seconds old. For any
 * thread.
 *
 * @param <V> a value
 */
public final class AtHand<V> {
  /**
   * Then its entity is asked once: one that hears nothing is put to sleep, however much it is used.
   */
  static final Duration FRESH = Duration.ofSeconds(5);

  private record Shown<V>(Object by, V value, long atNanos) {}

  private final LongSupplier nanos;
  private final Map<String, Shown<V>> shown = new ConcurrentHashMap<>();

  public AtHand(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Empty: that entity is to be asked. */
  public Optional<V> of(String entity) {
    return Optional.ofNullable(shown.get(entity))
        .filter(last -> nanos.getAsLong() - last.atNanos() < FRESH.toNanos())
        .map(Shown::value);
  }

  /**
   * An entity says what it has now.
   *
   * @param by its incarnation
   */
  public void show(String entity, Object by, V value) {
    shown.put(entity, new Shown<>(by, value, nanos.getAsLong()));
  }

  /** An incarnation ends; its successor may have begun already. */
  public void withdraw(String entity, Object by) {
    shown.computeIfPresent(entity, (key, last) -> last.by().equals(by) ? null : last);
  }
}
