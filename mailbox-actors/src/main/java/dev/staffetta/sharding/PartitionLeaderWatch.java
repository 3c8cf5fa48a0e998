package dev.staffetta.sharding;

import dev.staffetta.store.api.FollowerTerm;
import java.time.Duration;
import java.util.Optional;

/**
 * Watches the leadership of an entity's partition, for callers that wait for a message from that
 * entity.
 */
public interface PartitionLeaderWatch {
  /**
   * Runs a callback each time the leader changes. It must be quick.
   *
   * @return removes the callback
   */
  Runnable onLeaderChange(Runnable listener);

  /**
   * How long to wait for a reply before retrying: shorter than usual just after a leader change.
   */
  Duration attemptTimeout();

  /** The term for the next {@link RequestWithTerm}, if there is one. */
  default Optional<FollowerTerm> followerTerm() {
    return Optional.empty();
  }
}
