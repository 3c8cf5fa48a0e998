package dev.staffetta.store.replica;

import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.encryption.KeyRing;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors a running node's replicas: reopens those that have died, transfers leadership away when
 * the disk fills, and measures disk usage. Runs on the timer's thread.
 */
final class ReplicaMonitor {
  private static final Logger log = LoggerFactory.getLogger(ReplicaMonitor.class);
  private static final Duration INITIAL_REOPEN_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_REOPEN_DELAY = Duration.ofSeconds(30);

  /** Transfers a partition's leadership to a node. */
  interface LeadershipTransfer {
    CompletionStage<Void> to(int partition, String node);
  }

  /** The time of the next attempt to reopen a replica, and the current backoff delay. */
  private record ReopenBackoff(long atNanos, Duration pause) {}

  private final List<Partition> partitions;
  private final RaftMembershipManager membership;
  private final Executor groupChangeExecutor;
  private final LeadershipTransfer leadershipTransfer;
  private final Map<Partition, ReopenBackoff> reopenBackoffs = new HashMap<>();

  /** The data key for which a partition's replica was closed. */
  private final Map<Partition, Integer> awaitedKeys = new HashMap<>();

  /**
   * Creates a monitor.
   *
   * @param groupChangeExecutor the executor on which groups are changed
   * @param leadershipTransfer transfers leadership, including its preparation
   */
  ReplicaMonitor(
      List<Partition> partitions,
      RaftMembershipManager membership,
      Executor groupChangeExecutor,
      LeadershipTransfer leadershipTransfer) {
    this.partitions = partitions;
    this.membership = membership;
    this.groupChangeExecutor = groupChangeExecutor;
    this.leadershipTransfer = leadershipTransfer;
  }

  /**
   * Checks all replicas. A dead replica stops the node only if no other node has one. A replica
   * that could not be opened is retried, since the obstacle may be gone. One that lacks a data key
   * waits for it.
   *
   * @param onFatalError receives the reason if the node must stop
   */
  void checkLiveness(Consumer<String> onFatalError) {
    for (Partition partition : partitions) {
      Optional<Replica> replica = partition.replica();
      if (replica.isEmpty() && partition.unhealthyReason().isPresent() && !awaitsKey(partition)) {
        reopenWithBackoff(partition, replica);
      }
      replica
          .flatMap(Replica::unhealthyReason)
          .ifPresent(reason -> onUnhealthy(partition, replica.get(), reason, onFatalError));
    }
  }

  private void onUnhealthy(
      Partition partition, Replica replica, String reason, Consumer<String> onFatalError) {
    // A recovered partition is alone on a node whose other partitions must not stop with it.
    if (replica.isAlone() && partition.recovery().isEmpty() && replica.missingKey().isEmpty()) {
      partition.client().localWriter().abort(reason);
      onFatalError.accept(reason);
      return;
    }
    if (partition.unhealthyReason().isEmpty()) {
      log.warn(
          "{}; continuing with the replicas of other nodes. This is normal while a replica is moved away",
          reason);
      if (!partition.markUnhealthy(replica, reason)) {
        return;
      }
      partition.client().localWriter().failPending(reason);
    }
    replica
        .missingKey()
        .ifPresentOrElse(
            key -> closeUntilKeyArrives(partition, replica, key),
            () -> reopenWithBackoff(partition, Optional.of(replica)));
  }

  /** Ratis would log an error for each request to a group that has stopped but is still there. */
  private void closeUntilKeyArrives(Partition partition, Replica stopped, int key) {
    awaitedKeys.put(partition, key);
    if (stopped.isClosed()) {
      groupChangeExecutor.execute(
          () -> {
            if (partition.replica().equals(Optional.of(stopped))) {
              membership.close(partition);
            }
          });
    }
  }

  private boolean awaitsKey(Partition partition) {
    KeyRing ring = partition.options().levelDb().keyRing();
    return awaitedKeys.computeIfPresent(partition, (p, key) -> ring.has(key) ? null : key) != null;
  }

  /**
   * Reopens a replica with exponential backoff, since it may have been removed from its group, or
   * be damaged and await replacement.
   *
   * @param dead empty if the replica could not be opened
   */
  private void reopenWithBackoff(Partition partition, Optional<Replica> dead) {
    long now = System.nanoTime();
    ReopenBackoff next =
        reopenBackoffs.computeIfAbsent(
            partition,
            p -> new ReopenBackoff(now + INITIAL_REOPEN_DELAY.toNanos(), INITIAL_REOPEN_DELAY));
    if (now - next.atNanos() > MAX_REOPEN_DELAY.toNanos()) {
      // The replica was healthy for a long time, so reset the backoff.
      reopenBackoffs.put(
          partition, new ReopenBackoff(now + INITIAL_REOPEN_DELAY.toNanos(), INITIAL_REOPEN_DELAY));
      return;
    }
    boolean isClosing = dead.filter(replica -> !replica.isClosed()).isPresent();
    if (now - next.atNanos() < 0 || isClosing || partition.isDamaged()) {
      return;
    }
    Duration pause = next.pause().multipliedBy(2);
    Duration limited = pause.compareTo(MAX_REOPEN_DELAY) < 0 ? pause : MAX_REOPEN_DELAY;
    reopenBackoffs.put(partition, new ReopenBackoff(now + limited.toNanos(), limited));
    groupChangeExecutor.execute(
        () -> {
          if (!partition.replica().equals(dead) || partition.unhealthyReason().isEmpty()) {
            return;
          }
          log.warn("{} is opened again", partition);
          try {
            membership.reopen(partition);
          } catch (RuntimeException e) {
            log.warn("{} cannot be opened again yet", partition, e);
          }
        });
  }

  /** Truncates the logs and transfers leadership away, because the disk is nearly full. */
  void freeDiskSpace() {
    // The logs stay if only the volume disk is full.
    partitions.stream()
        .flatMap(
            partition ->
                partition.replica().filter(replica -> partition.availableBytes() == 0).stream())
        .forEach(Replica::truncateLog);
    transferLeadership("The disk is nearly full");
  }

  /**
   * Transfers the leadership of each partition that this node leads to its least lagging follower.
   */
  private void transferLeadership(String reason) {
    for (Partition partition : partitions) {
      Optional<PartitionStatus.Follower> best =
          partition.replica().stream()
              .flatMap(replica -> replica.followers().stream())
              .min(Comparator.comparingLong(PartitionStatus.Follower::lag));
      best.ifPresent(follower -> transferLeadership(partition, follower.node(), reason));
    }
  }

  private void transferLeadership(Partition partition, String node, String reason) {
    log.warn("{}: handing {} over to {}", reason, partition, node);
    var unused =
        leadershipTransfer
            .to(partition.number(), node)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    log.warn("{} could not be handed over", partition, failure);
                  }
                });
  }

  /** Deletes the logs that other replicas no longer need. */
  void releaseLogs() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::releaseLog));
  }

  /** Measures each replica's disk usage. */
  void measureDiskUsage() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::measureDiskUsage));
  }
}
