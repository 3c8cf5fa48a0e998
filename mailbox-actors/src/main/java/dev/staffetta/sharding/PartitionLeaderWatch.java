package dev.staffetta.sharding;

import java.time.Duration;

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
}
