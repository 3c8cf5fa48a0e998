package dev.staffetta.store.replica;

import dev.staffetta.store.api.PartitionStatus;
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

  /** Hands a partition's leadership to a node. */
  interface LeadershipTransfer {
    CompletionStage<Void> to(int partition, String node);
  }

  /** When a replica is opened again, and how long after that the next time. */
  private record ReopenBackoff(long atNanos, Duration pause) {}

  private final List<Partition> partitions;
  private final RaftMembershipManager membership;
  private final Executor changing;
  private final LeadershipTransfer transfer;
  private final Map<Partition, ReopenBackoff> revivals = new HashMap<>();

  /**
   * @param changing where groups are changed
   * @param transfer with all that has to be done before
   */
  ReplicaMonitor(
      List<Partition> partitions,
      RaftMembershipManager membership,
      Executor changing,
      LeadershipTransfer transfer) {
    this.partitions = partitions;
    this.membership = membership;
    this.changing = changing;
    this.transfer = transfer;
  }

  /**
   * A replica that died stops the node only if no other node has one. One that could not be opened
   * is tried again: what was in its way may be gone.
   *
   * @param fatal hears why
   */
  void checkLiveness(Consumer<String> fatal) {
    for (Partition partition : partitions) {
      Optional<Replica> replica = partition.replica();
      if (replica.isEmpty() && partition.unhealthyReason().isPresent()) {
        revive(partition, replica);
      }
      replica
          .flatMap(Replica::unhealthyReason)
          .ifPresent(ailment -> ails(partition, replica.get(), ailment, fatal));
    }
  }

  private void ails(Partition partition, Replica replica, String ailment, Consumer<String> fatal) {
    if (replica.isAlone()) {
      partition.client().localWriter().abort(ailment);
      fatal.accept(ailment);
      return;
    }
    if (partition.unhealthyReason().isEmpty()) {
      log.warn("{}, other nodes have replicas: continuing without it", ailment);
      partition.setUnhealthyReason(Optional.of(ailment));
      partition.client().localWriter().failPending(ailment);
    }
    revive(partition, Optional.of(replica));
  }

  /**
   * Less and less often: it may have been told to go, or be damaged, and await replacement.
   *
   * @param dead empty: it could not be opened
   */
  private void revive(Partition partition, Optional<Replica> dead) {
    long now = System.nanoTime();
    ReopenBackoff next =
        revivals.computeIfAbsent(
            partition,
            p -> new ReopenBackoff(now + INITIAL_REOPEN_DELAY.toNanos(), INITIAL_REOPEN_DELAY));
    if (now - next.atNanos() > MAX_REOPEN_DELAY.toNanos()) {
      // It was well for long.
      revivals.put(
          partition, new ReopenBackoff(now + INITIAL_REOPEN_DELAY.toNanos(), INITIAL_REOPEN_DELAY));
      return;
    }
    boolean isClosing = dead.filter(replica -> !replica.isClosed()).isPresent();
    if (now - next.atNanos() < 0 || isClosing || partition.isDamaged()) {
      return;
    }
    Duration pause = next.pause().multipliedBy(2);
    Duration limited = pause.compareTo(MAX_REOPEN_DELAY) < 0 ? pause : MAX_REOPEN_DELAY;
    revivals.put(partition, new ReopenBackoff(now + limited.toNanos(), limited));
    changing.execute(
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

  /** The disk is nearly full: cuts the logs, and takes no more writes than it must. */
  void freeDiskSpace() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::truncateLog));
    handOver("The disk is nearly full");
  }

  /** Has others lead what this node leads, where there are others that keep up. */
  private void handOver(String because) {
    for (Partition partition : partitions) {
      Optional<PartitionStatus.Follower> best =
          partition.replica().stream()
              .flatMap(replica -> replica.followers().stream())
              .min(Comparator.comparingLong(PartitionStatus.Follower::lag));
      best.ifPresent(follower -> handOver(partition, follower.node(), because));
    }
  }

  private void handOver(Partition partition, String node, String because) {
    log.warn("{}: handing {} over to {}", because, partition, node);
    var unused =
        transfer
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

  /** Looks how much each replica has on the disk. */
  void measureDiskUsage() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::measureDiskUsage));
  }
}
