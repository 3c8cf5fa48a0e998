package dev.staffetta.incoming.learning;

import dev.staffetta.junk.JunkModel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * What the memories that run on this node have written last. Models are values, so mail is judged
 * by them without a word to their actors. For any thread.
 */
final class ModelsAtHand {

  /**
   * Then its memory is asked once: one that hears nothing is put to sleep, however much it is used.
   */
  static final Duration FRESH = Duration.ofSeconds(5);

  private record Shown(Object by, JunkModel model, long atNanos) {}

  private final LongSupplier nanos;

  private final Map<String, Shown> shown = new ConcurrentHashMap<>();

  ModelsAtHand(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Empty: that memory is to be asked. */
  Optional<JunkModel> of(String memory) {
    return Optional.ofNullable(shown.get(memory))
        .filter(last -> nanos.getAsLong() - last.atNanos() < FRESH.toNanos())
        .map(Shown::model);
  }

  /**
   * @param by the incarnation of the memory
   */
  void show(String memory, Object by, JunkModel model) {
    shown.put(memory, new Shown(by, model, nanos.getAsLong()));
  }

  /** Its successor may have begun already. */
  void withdraw(String memory, Object by) {
    shown.computeIfPresent(memory, (key, last) -> last.by().equals(by) ? null : last);
  }
}
