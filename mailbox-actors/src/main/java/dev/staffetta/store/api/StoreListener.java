package dev.staffetta.store.api;

import java.util.Optional;

/**
 * Receives the store's notifications to its node. Called on the store's threads, one call at a time
 * per partition; must not block.
 */
public interface StoreListener {
  /** Called when this node has become the partition's leader and is ready to write. */
  default void onLeader(int partition, long term) {}

  /** Called when this node is not, or is no longer, the partition's leader. */
  default void onFollower(int partition, Optional<String> leader) {}

  /** Called when the free disk space has crossed a threshold. */
  default void onDiskState(DiskState state) {}

  /**
   * Reports a fatal error: a log could not be written, a partition's only replica has died, or the
   * disk is full. No acknowledged write is lost, but the process must restart. May be called more
   * than once.
   *
   * @param reason one line for the operator
   */
  void failed(String reason);
}
