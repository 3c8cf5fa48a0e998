package dev.staffetta.sharding;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Bounds the memory of a node's mailboxes, accounts and domains. Beyond the budget, those that were
 * used longest ago are told that they are idle, and passivate as after their idle timeout. One that
 * has sessions or unfinished work stays, and is counted again with its next request. Thread-safe.
 */
public final class ResidentEntities {
  /** Assumed for an entity's actor, its Pekko Persistence machinery and a small state. */
  static final long BASE_BYTES = 16 * 1024;

  private final long budgetInBytes;

  /** The entities, least recently used first. This field and the next are guarded by this. */
  private final Map<ActorRef<?>, Resident<?>> residents = new LinkedHashMap<>(16, 0.75f, true);

  private long usedBytes;

  private record Resident<M>(ActorRef<M> entity, Footprint<M> footprint) {
    long bytes() {
      return BASE_BYTES + footprint.stateBytes();
    }

    void evict() {
      entity.tell(footprint.idle());
    }
  }

  /**
   * An entity's memory use, and how to evict it.
   *
   * @param stateBytes the estimated size of its state
   * @param idle the message of its idle timeout
   */
  public record Footprint<M>(long stateBytes, M idle) {}

  public ResidentEntities(long budgetInBytes) {
    this.budgetInBytes = budgetInBytes;
  }

  /**
   * Marks an entity as recently used, and evicts others if over budget. An entity is never evicted
   * for its own size.
   */
  public synchronized <M> void touch(ActorRef<M> entity, Footprint<M> footprint) {
    Resident<M> resident = new Resident<>(entity, footprint);
    Resident<?> before = residents.put(entity, resident);
    usedBytes += resident.bytes() - (before == null ? 0 : before.bytes());
    while (usedBytes > budgetInBytes && residents.size() > 1) {
      Resident<?> oldest = residents.values().iterator().next();
      remove(oldest.entity());
      oldest.evict();
    }
  }

  /** Stops counting an entity. */
  public synchronized void remove(ActorRef<?> entity) {
    Resident<?> removed = residents.remove(entity);
    usedBytes -= removed == null ? 0 : removed.bytes();
  }
}
