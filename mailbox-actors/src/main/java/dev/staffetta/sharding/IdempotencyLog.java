package dev.staffetta.sharding;

import dev.staffetta.model.ContentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The most recent commands that an entity executed and must not execute twice, by operation id. A
 * command that is resent because its reply was lost gets the original reply. Immutable and bounded.
 *
 * @param <A> what is needed to answer a command again
 * @param capacity commands remembered
 * @param entries oldest first
 */
public record IdempotencyLog<A>(int capacity, List<Entry<A>> entries) {
  /** Commands remembered where there are few: whoever sends one again does so within seconds. */
  public static final int SMALL_CAPACITY = 64;

  /** One command. */
  public record Entry<A>(ContentId operation, A answer) {}

  public IdempotencyLog {
    entries = List.copyOf(entries);
  }

  /** Nothing was carried out yet. */
  public static <A> IdempotencyLog<A> none(int capacity) {
    return new IdempotencyLog<>(capacity, List.of());
  }

  /** What a command was answered. */
  public Optional<A> find(ContentId operation) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).operation().equals(operation)) {
        return Optional.of(entries.get(i).answer());
      }
    }
    return Optional.empty();
  }

  /** With one more; the oldest is forgotten. */
  public IdempotencyLog<A> plus(ContentId operation, A answer) {
    List<Entry<A>> result = new ArrayList<>(entries);
    result.add(new Entry<>(operation, answer));
    return new IdempotencyLog<>(
        capacity, result.subList(Math.max(0, result.size() - capacity), result.size()));
  }
}
