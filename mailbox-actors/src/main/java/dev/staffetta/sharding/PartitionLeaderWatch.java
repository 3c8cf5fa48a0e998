package dev.staffetta.sharding;

import java.time.Duration;

/**
 * Watches the leadership of an entity's partition, for callers that wait for a message from that
 * entity.
 */
public interface PartitionLeaderWatch {
  /**
   * Has {@code moved} run each time when another node leads; it must be quick.
   *
   * @return what ends that
   */
  Runnable onLeaderChange(Runnable moved);

  /** How long to wait for one answer before asking again: less than usual while a lead is new. */
  Duration attemptTimeout();
}
