package dev.staffetta.store.identity;

import dev.staffetta.store.keys.PartitionLayout;

/**
 * The decision that a partition continues from one node's data, after it has lost its quorum. The
 * partition gets a new Raft group, in which no earlier replica can take part.
 *
 * @param layout the partitions at that time; later splits pass the epoch on to both halves
 * @param epoch as {@link ClusterLineage#epoch}, for this partition alone
 * @param node the node that has the group's first replica
 * @param directory that node's {@link StoreIdentity#directory}
 */
public record PartitionRecovery(
    int partition, PartitionLayout layout, long epoch, String node, String directory) {
  /** A group that was recovered a second earlier cannot have had this many elections since. */
  private static final long TERMS_PER_SECOND = 1000;

  /** Whether this has rolled back the data of an account's key, an address or a domain. */
  public boolean affects(String name) {
    return layout.partitionOf(name) == partition;
  }

  /** Whether a directory is the one with the first replica. */
  public boolean beginsIn(StoreIdentity identity) {
    return node.equals(identity.node()) && directory.equals(identity.directory());
  }

  /**
   * The term in which the new group begins. Nodes believe the leader with the highest term, so it
   * is above any that the old group can reach.
   */
  public long firstTerm() {
    return epoch * TERMS_PER_SECOND;
  }
}
