package dev.staffetta.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What joining and watching the actor cluster need from this node's store. */
public interface LocalStore {
  /** The store of a node that has no data yet. */
  LocalStore NONE = new LocalStore() {};

  /** Whether it leads partition 0, and a quorum has just confirmed that. May block. */
  default boolean leadsFirstPartition() {
    return false;
  }

  /** Whether its replica of partition 0 knows a leader. */
  default boolean knowsFirstLeader() {
    return false;
  }

  /** Whether any of its replicas knows a leader. */
  default boolean knowsAnyLeader() {
    return false;
  }

  /** Gives up its leadership, while the node has to stay outside. May block. */
  default void handOver() {}

  /** Transfers partition 0 to another node, if this one leads it. Does not block. */
  default void offerFirstPartition() {}

  /** The other nodes whose stores it has just heard from. */
  default Set<String> heardNodes() {
    return Set.of();
  }

  default boolean hasHeardFrom(String node, Duration within) {
    return false;
  }

  /** The address at which other stores connect to this one, as {@code host:port}. */
  default Optional<String> address() {
    return Optional.empty();
  }

  /** For each partition in which it votes, the names of all nodes that do. */
  default List<Set<String>> replicaSets() {
    return List.of();
  }

  /**
   * Connects to a node's store again if the last attempt failed. Does not block.
   *
   * @return the address at which that attempt failed; empty if it did not fail
   */
  default Optional<String> retryIfFailed(String node) {
    return Optional.empty();
  }

  /** Whether connecting to a node's store has failed for some seconds, and at least this long. */
  default boolean isUnreachable(String node, Duration atLeast) {
    return false;
  }
}
