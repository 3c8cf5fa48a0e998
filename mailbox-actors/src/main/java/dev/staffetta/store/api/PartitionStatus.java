package dev.staffetta.store.api;

import java.util.List;
import java.util.Optional;

/**
 * The status of a partition's replica on this node.
 *
 * @param hasReplica whether there is one that runs
 * @param ailment what keeps a replica that is on the disk here from running
 * @param peers the nodes that have replicas, as far as this one knows; none: it does not know
 * @param leader the node that leads, as far as this one knows
 * @param leads whether this node leads and is ready to write
 * @param followers how far the others are; only on the leader
 * @param term Raft's
 * @param appliedIndex of the last entry in LevelDB
 * @param committedIndex of the last entry that a majority has
 * @param diskBytes of the replica's files, looked at now and then
 * @param transfer the snapshot that is being received
 * @param entries that this node put into the log since it started
 * @param batches of writes in these entries
 * @param bytes in these entries
 * @param queuedBytes of writes that wait
 * @param verification empty: there is no replica, or its release does not verify
 * @param isCleaningUp whether the replica still has keys that a split gave to another partition
 * @param awaitsSplit whether there is no replica yet because the parent's has not reached the split
 */
public record PartitionStatus(
    int partition,
    boolean hasReplica,
    Optional<String> ailment,
    List<StorePeer> peers,
    Optional<String> leader,
    boolean leads,
    List<Follower> followers,
    long term,
    long appliedIndex,
    long committedIndex,
    long diskBytes,
    Optional<Transfer> transfer,
    long entries,
    long batches,
    long bytes,
    long queuedBytes,
    Optional<Verification> verification,
    boolean isCleaningUp,
    boolean awaitsSplit) {
  /**
   * How far a follower is.
   *
   * @param matchIndex of the last entry that it surely has on its disk
   * @param lag entries of the leader's log that it has not confirmed yet
   * @param inSync whether it has all that the leader had a few seconds ago; empty: the leader is of
   *     a release that does not say
   */
  public record Follower(String node, long matchIndex, long lag, Optional<Boolean> inSync) {}

  /**
   * A snapshot on its way.
   *
   * @param bytes received so far
   * @param ofBytes in all; 0: not known yet
   */
  public record Transfer(long bytes, long ofBytes) {}

  /**
   * What the scrubber has found.
   *
   * @param round of the last verification that finished; 0: none has
   * @param finishedAtMillis when that was
   * @param isRunning whether a later one is in progress
   * @param isCompared whether the last one could compare the data with another replica's
   * @param differs whether it differed, and no majority confirmed this replica
   * @param repairedChunks replaced by another replica's copy, in the life of this one
   * @param damagedChunks that no other replica could supply so far
   * @param isMetadataDamaged whether the last one ended at damage in LevelDB
   */
  public record Verification(
      long round,
      long finishedAtMillis,
      boolean isRunning,
      boolean isCompared,
      boolean differs,
      long repairedChunks,
      long damagedChunks,
      boolean isMetadataDamaged) {
    /** Whether there is damage that has not been repaired. */
    public boolean hasDamage() {
      return damagedChunks > 0 || isMetadataDamaged;
    }
  }

  public PartitionStatus {
    peers = List.copyOf(peers);
    followers = List.copyOf(followers);
  }

  /** How many entries this replica has still to apply. */
  public long lag() {
    return Math.max(0, committedIndex - appliedIndex);
  }
}
