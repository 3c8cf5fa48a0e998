package dev.staffetta.cluster;

import java.time.Duration;

/** What joining and watching the actor cluster need from this node's store. */
public interface LocalStore {
  /** The store of a node that has no data yet. */
  LocalStore NONE = new LocalStore() {};

  /** Whether it leads partition 0, and a quorum has just confirmed that. May block. */
  default boolean leadsFirstPartition() {
    return false;
  }

  /** Gives up its leadership, while the node has to stay outside. May block. */
  default void handOver() {}

  /** Whether it has just heard from any other node's store. */
  default boolean hearsOthers() {
    return false;
  }

  default boolean hasHeardFrom(String node, Duration within) {
    return false;
  }

  /** Whether a node's store has been silent, and connecting to it has failed, for some seconds. */
  default boolean isUnreachable(String node) {
    return false;
  }
}
