package dev.staffetta.sharding;

import java.util.List;
import java.util.Optional;

/**
 * The outcome of a command: the changes to persist, and the reply.
 *
 * @param changes to be written first
 * @param answer empty: it comes later
 */
public record CommandDecision<C, R>(List<C> changes, Optional<EntityReply<R>> answer) {
  public CommandDecision {
    changes = List.copyOf(changes);
  }

  /** Writes changes, then answers. */
  public static <C, R> CommandDecision<C, R> answer(R value, List<C> changes) {
    return new CommandDecision<>(changes, Optional.of(EntityReply.done(value)));
  }

  /** Writes nothing. */
  public static <C, R> CommandDecision<C, R> answer(R value) {
    return answer(value, List.of());
  }

  /** Writes changes; whoever asked waits on. */
  public static <C, R> CommandDecision<C, R> later(List<C> changes) {
    return new CommandDecision<>(changes, Optional.empty());
  }
}
