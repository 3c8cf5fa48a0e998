package dev.staffetta.sharding;

import dev.staffetta.store.api.FollowerTerm;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;

/**
 * A query or command for a {@link StoredEntity}, with the term of the follower that sends it. The
 * entity's {@link PendingCommandTracker} unwraps it.
 */
public record RequestWithTerm<R>(FollowerTerm term, EntityRequest<R> request)
    implements EntityRequest<R> {
  /** Sends a message to an entity, with the term if the entity can use it. */
  public static <M extends EntityMessage> void tell(
      RecipientRef<M> entity, M message, Optional<FollowerTerm> term) {
    entity.tell(wrap(message, term));
  }

  @SuppressWarnings("unchecked") // Nothing before the tracker needs more than an EntityMessage.
  static <M extends EntityMessage> M wrap(M message, Optional<FollowerTerm> term) {
    boolean isForStoredEntity =
        message instanceof StateQuery<?, ?, ?> || message instanceof EntityCommand<?, ?, ?, ?>;
    return isForStoredEntity && term.isPresent()
        ? (M) new RequestWithTerm<>(term.get(), (EntityRequest<?>) message)
        : message;
  }

  @Override
  public ActorRef<EntityReply<R>> replyTo() {
    return request.replyTo();
  }

  @Override
  public int weightInBytes() {
    return request.weightInBytes();
  }
}
