package dev.staffetta.sharding;

import org.apache.pekko.actor.typed.ActorRef;

/**
 * A command that may change an entity; its outcome is a pure function of the entity's state.
 *
 * @param <S> the entity's state
 * @param <C> its changes: what is written
 * @param <X> what else the decision depends on: limits, the time
 * @param <R> what is answered
 */
public interface EntityCommand<S, C, X, R> extends EntityRequest<R> {
  /** Who is answered, once the changes are durable. */
  @Override
  ActorRef<EntityReply<R>> replyTo();

  /** What is to be written and answered; throws {@link dev.staffetta.model.Refusal} for no. */
  CommandDecision<C, R> decide(S state, X context);

  /** Whether it must be the first of its write, because it changes what was written before. */
  default boolean beginsWrite() {
    return false;
  }
}
