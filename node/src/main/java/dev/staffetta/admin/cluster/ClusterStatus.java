package dev.staffetta.admin.cluster;

import java.util.List;
import java.util.Optional;

/**
 * The status of a cluster, as one of its nodes sees it.
 *
 * @param nodes the members, and those that are away
 * @param spread how evenly what there is lies on the nodes that are up; none: none is
 * @param partitions by number
 * @param listeners of the node that was asked
 * @param moves what is being moved
 * @param queue what waits for other servers; none: nobody can tell now
 * @param split none: no partition is waiting to be split, or cleaning up after a split
 */
public record ClusterStatus(
    List<NodeStatus> nodes,
    List<BalanceStatus> spread,
    List<PartitionStatus> partitions,
    List<ListenerStatus> listeners,
    List<MoveStatus> moves,
    Optional<QueueStatus> queue,
    Optional<SplitStatus> split) {
  public ClusterStatus {
    nodes = List.copyOf(nodes);
    spread = List.copyOf(spread);
    partitions = List.copyOf(partitions);
    listeners = List.copyOf(listeners);
    moves = List.copyOf(moves);
  }

  /** Of a cluster that is not splitting partitions. */
  public ClusterStatus(
      List<NodeStatus> nodes,
      List<BalanceStatus> spread,
      List<PartitionStatus> partitions,
      List<ListenerStatus> listeners,
      List<MoveStatus> moves,
      Optional<QueueStatus> queue) {
    this(nodes, spread, partitions, listeners, moves, queue, Optional.empty());
  }

  /**
   * A node.
   *
   * @param state up, or what else it is
   * @param wanted what an administrator wants of it: joined, draining, removing, removed; unknown
   *     while nobody can tell
   * @param member its status in the actors' cluster; none: it is not in it
   * @param reachable whether the other members hear of it
   * @param version of the software
   * @param pid of its process on its machine
   * @param uptimeSeconds since its start
   * @param leads partitions that it leads
   * @param replicas partitions that it has a replica of
   * @param bytes of its replicas on its disk
   * @param freeBytes on that disk; 0: not known
   * @param totalBytes of that disk, used and free
   * @param roomBytes of partitions that may still come to it
   * @param lastHeard when the node that was asked last heard of it, in UTC; none: not known, or it
   *     is that node
   * @param placement empty: it has the default settings for that
   * @param clockOffsetSeconds how far its clock is ahead of the expected time; negative: behind; 0:
   *     it is trusted
   */
  public record NodeStatus(
      String name,
      String state,
      String wanted,
      String member,
      boolean reachable,
      String version,
      long pid,
      long uptimeSeconds,
      int leads,
      int replicas,
      long bytes,
      long freeBytes,
      long totalBytes,
      long roomBytes,
      Optional<String> lastHeard,
      Optional<PlacementStatus> placement,
      long clockOffsetSeconds) {
    /** The node that is asked itself, or one of which it never heard. */
    public NodeStatus(
        String name,
        String state,
        String wanted,
        String member,
        boolean reachable,
        String version,
        long pid,
        long uptimeSeconds,
        int leads,
        int replicas,
        long bytes,
        long freeBytes,
        long totalBytes,
        long roomBytes) {
      this(
          name,
          state,
          wanted,
          member,
          reachable,
          version,
          pid,
          uptimeSeconds,
          leads,
          replicas,
          bytes,
          freeBytes,
          totalBytes,
          roomBytes,
          Optional.empty(),
          Optional.empty(),
          0);
    }
  }

  /**
   * How much of something the node has that has most.
   *
   * @param of replicas, leads, bytes
   * @param most of one node
   * @param node which
   * @param mean of all nodes
   * @param overMean by how many hundredths of the mean it has more
   */
  public record BalanceStatus(String of, long most, String node, double mean, double overMean) {}

  /**
   * A slice of the store.
   *
   * @param leader name of the node that leads it; {@code none} while there is none
   * @param state ready, or why it takes no writes
   * @param term Raft's
   * @param appliedIndex of the last write that the leader has applied, or who else can tell
   * @param lag writes that the replica furthest behind has still to take
   * @param bytes of the leader's replica on its disk
   * @param replicas each of them
   */
  public record PartitionStatus(
      int number,
      String leader,
      String state,
      long term,
      long appliedIndex,
      long lag,
      long bytes,
      List<ReplicaStatus> replicas) {
    public PartitionStatus {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * A copy of a partition.
   *
   * @param state ready, or what is wrong with it
   * @param lag writes that it has still to take, as the leader says; -1: not known
   * @param verification none: it does not run, or its release does not verify
   */
  public record ReplicaStatus(
      String node,
      String state,
      long appliedIndex,
      long lag,
      long bytes,
      Optional<VerificationStatus> verification) {
    /** One that reports no verification. */
    public ReplicaStatus(String node, String state, long appliedIndex, long lag, long bytes) {
      this(node, state, appliedIndex, lag, bytes, Optional.empty());
    }
  }

  /**
   * What a replica's scrubber has found.
   *
   * @param round of the last verification that finished; 0: none has
   * @param finishedAt when that was, in UTC
   * @param running whether a later one is in progress
   * @param compared whether the last one could compare the data with another replica's
   * @param differs whether it differed, and no majority confirmed this replica
   * @param repairedChunks replaced by another replica's copy, in the life of this one
   * @param damagedChunks that no other replica could supply so far
   * @param metadataDamaged whether the last one ended at damage in LevelDB
   */
  public record VerificationStatus(
      long round,
      Optional<String> finishedAt,
      boolean running,
      boolean compared,
      boolean differs,
      long repairedChunks,
      long damagedChunks,
      boolean metadataDamaged) {}

  /**
   * Something that is on its way.
   *
   * @param what in words
   * @param bytes copied so far
   * @param ofBytes in all; 0: not known, or nothing is copied
   * @param secondsLeft at the speed so far; -1: not known
   */
  public record MoveStatus(
      int partition, String node, String what, long bytes, long ofBytes, long secondsLeft) {}

  /**
   * How far the splitting of partitions is.
   *
   * @param target the number of partitions that the cluster is to have
   * @param next the partition that splits next; none: the target is reached
   * @param cleaningUp the partitions that are still deleting what the other half of their split got
   */
  public record SplitStatus(int target, Optional<Integer> next, List<Integer> cleaningUp) {
    public SplitStatus {
      cleaningUp = List.copyOf(cleaningUp);
    }
  }

  /**
   * Mail that waits for other servers.
   *
   * @param messages one for several destinations counts for each of them
   * @param oldestSeconds how long the oldest has waited; 0: nothing waits
   * @param top the destinations with most messages
   * @param silent queues that did not answer; what is in them is not counted
   */
  public record QueueStatus(
      long messages,
      long recipients,
      long held,
      long oldestSeconds,
      long destinations,
      List<DestinationStatus> top,
      int silent) {
    public QueueStatus {
      top = List.copyOf(top);
    }
  }

  /** Mail that waits for one destination. */
  public record DestinationStatus(
      String destination, long messages, long recipients, long held, long oldestSeconds) {}

  /**
   * A port.
   *
   * @param host an address; {@code *}: all of the machine
   * @param tls starttls or implicit
   * @param connections open now
   */
  public record ListenerStatus(
      String node, String name, String host, int port, String tls, long connections) {}

  /**
   * A node's settings that decide where replicas go.
   *
   * @param zone empty: none
   * @param failureDomain the same for nodes that are expected to fail together
   * @param replicas that it asks for each partition
   * @param selfHealAfterSeconds 0: never
   */
  public record PlacementStatus(
      String zone,
      boolean tiebreaker,
      String failureDomain,
      int replicas,
      long selfHealAfterSeconds) {}
}
