package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A message to an entity that expects a reply.
 *
 * @param <R> the value that is hoped for
 */
public interface EntityRequest<R> extends EntityMessage {
  /** Who is answered. */
  ActorRef<EntityReply<R>> replyTo();

  @Override
  default void refuse(Refusal.Code code, String text) {
    replyTo().tell(new EntityReply.Refused<>(code, text));
  }
}
