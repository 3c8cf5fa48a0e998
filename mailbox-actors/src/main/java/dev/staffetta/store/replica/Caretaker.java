package dev.staffetta.store.replica;

import dev.staffetta.store.PartitionStatus;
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
final class Caretaker {
  private static final Logger log = LoggerFactory.getLogger(Caretaker.class);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  /** Hands a partition's leadership to a node. */
  interface Transfer {
    CompletionStage<Void> to(int partition, String node);
  }

  /** When a replica is opened again, and how long after that the next time. */
  private record Revival(long atNanos, Duration pause) {}

  private final List<Partition> partitions;
  private final Membership membership;
  private final Executor changing;
  private final Transfer transfer;
  private final Map<Partition, Revival> revivals = new HashMap<>();

  /**
   * @param changing where groups are changed
   * @param transfer with all that has to be done before
   */
  Caretaker(
      List<Partition> partitions, Membership membership, Executor changing, Transfer transfer) {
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
  void checkLife(Consumer<String> fatal) {
    for (Partition partition : partitions) {
      Optional<Replica> replica = partition.replica();
      if (replica.isEmpty() && partition.ailment().isPresent()) {
        revive(partition, replica);
      }
      replica
          .flatMap(Replica::ailment)
          .ifPresent(ailment -> ails(partition, replica.get(), ailment, fatal));
    }
  }

  private void ails(Partition partition, Replica replica, String ailment, Consumer<String> fatal) {
    if (replica.isAlone()) {
      partition.abortWrites(ailment);
      fatal.accept(ailment);
      return;
    }
    if (partition.ailment().isEmpty()) {
      log.warn("{}, other nodes have replicas: going on without it", ailment);
      partition.ails(Optional.of(ailment));
      partition.giveUpWrites(ailment);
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
    Revival next =
        revivals.computeIfAbsent(
            partition, p -> new Revival(now + FIRST_PAUSE.toNanos(), FIRST_PAUSE));
    if (now - next.atNanos() > LONGEST_PAUSE.toNanos()) {
      // It was well for long.
      revivals.put(partition, new Revival(now + FIRST_PAUSE.toNanos(), FIRST_PAUSE));
      return;
    }
    boolean isClosing = dead.filter(replica -> !replica.isClosed()).isPresent();
    if (now - next.atNanos() < 0 || isClosing || partition.isDamaged()) {
      return;
    }
    Duration pause = next.pause().multipliedBy(2);
    Duration limited = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
    revivals.put(partition, new Revival(now + limited.toNanos(), limited));
    changing.execute(
        () -> {
          if (!partition.replica().equals(dead) || partition.ailment().isEmpty()) {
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
  void makeRoom() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::cutLog));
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

  /** Looks how much each replica has on the disk. */
  void measure() {
    partitions.forEach(partition -> partition.replica().ifPresent(Replica::measure));
  }
}
