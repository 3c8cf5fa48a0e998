package dev.staffetta.sharding;

import java.util.List;
import java.util.Optional;

/**
 * The outcome of a command: the changes to persist, and the reply.
 *
 * @param changes the events to persist before replying
 * @param answer the reply; empty if it is deferred
 */
public record CommandDecision<C, R>(List<C> changes, Optional<EntityReply<R>> answer) {
  public CommandDecision {
    changes = List.copyOf(changes);
  }

  /** Persists the changes, then replies. */
  public static <C, R> CommandDecision<C, R> answer(R value, List<C> changes) {
    return new CommandDecision<>(changes, Optional.of(EntityReply.done(value)));
  }

  /** Replies without persisting anything. */
  public static <C, R> CommandDecision<C, R> answer(R value) {
    return answer(value, List.of());
  }

  /** Persists the changes and defers the reply. */
  public static <C, R> CommandDecision<C, R> later(List<C> changes) {
    return new CommandDecision<>(changes, Optional.empty());
  }
}
