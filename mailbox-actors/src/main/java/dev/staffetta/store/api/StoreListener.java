package dev.staffetta.store.api;

import java.util.Optional;

/**
 * Receives the store's notifications to its node. Called on the store's threads, one call at a time
 * per partition; must not block.
 */
public interface StoreListener {
  /** This node leads the partition from now on and is ready to write it. */
  default void onLeader(int partition, long term) {}

  /** This node does not lead the partition (any more). */
  default void onFollower(int partition, Optional<String> leader) {}

  /** There is more or less room on the disk than before. */
  default void onDiskState(DiskState state) {}

  /**
   * The store cannot go on: a log could not be written, a replica has died that no other node has,
   * the disk is full. Nothing acknowledged is lost, but the process has to stop and start again.
   * Called once or more.
   *
   * @param reason one line for the operator
   */
  void failed(String reason);
}
