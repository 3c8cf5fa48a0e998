package dev.staffetta.sharding;

import dev.staffetta.store.api.FollowerTerm;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * An entity's view of where it runs: the node, its store and the shard.
 *
 * @param <M> the entity's message type
 */
public interface EntityHost<M> {
  /**
   * The sequence number of the entity's last event in the store, 0 for none. It is no lower than
   * that of any event acknowledged anywhere before the call. Fails if this node cannot guarantee
   * that, for example because it is no longer the leader.
   *
   * @param requesters the terms of all waiting requests, or none. With terms, the guarantee is for
   *     the events acknowledged before those requests began.
   */
  CompletionStage<Long> lastChange(Collection<FollowerTerm> requesters);

  /** Saves the entity's state as its only snapshot. Fails if the entity has a later event. */
  CompletionStage<Void> replaceSnapshots(long sequenceNumber, Object state);

  /** Whether this node's disk has room for more data. */
  boolean hasRoom();

  /** Whether a nearly full disk still has room for the small writes of logins. */
  default boolean hasRoomForLogins() {
    return hasRoom();
  }

  /** When the entity's data was last rolled back, in seconds since 1970; 0 if never. */
  default long recoveryEpoch() {
    return 0;
  }

  /** Counts an entity as recently used; see {@link ResidentEntities}. */
  default void touch(ActorRef<M> entity, ResidentEntities.Footprint<M> footprint) {}

  /** Notes that an entity has stopped, so that its memory no longer counts. */
  default void release(ActorRef<M> entity) {}

  /** Asks the shard to stop an entity, losing no message to it. */
  void passivate(ActorRef<M> entity);
}
