package dev.staffetta.placement;

import dev.staffetta.store.Store;
import dev.staffetta.store.api.PartitionStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers a node's Raft leaderships before it stops, while its disk is slow, or while it is
 * outside the actor cluster, so that the other nodes need not detect its absence and its entities
 * move while it can still help. A leadership that is not transferred in time moves by election, a
 * second or two later.
 */
public final class LeadershipHandover {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);

  /** The delay before failed transfers are retried. */
  private static final long RETRY_DELAY_MILLIS = 200;

  private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

  private final Store store;
  private final long deadlineNanos;

  /**
   * Partitions that were transferred. One that comes back stays, because its new leader is stopping
   * too.
   */
  private final Set<Integer> transferred = ConcurrentHashMap.newKeySet();

  private LeadershipHandover(Store store, Duration timeout) {
    this.store = store;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /**
   * Completes when this node leads nothing that another could lead, or the time is up; never fails.
   */
  public static CompletionStage<Void> transferAll(Store store, Duration timeout) {
    return new LeadershipHandover(store, timeout).round();
  }

  private CompletionStage<Void> round() {
    List<PartitionStatus> led =
        store.status().stream()
            .filter(PartitionStatus::leads)
            .filter(partition -> !partition.followers().isEmpty())
            .filter(partition -> !transferred.contains(partition.partition()))
            .toList();
    if (led.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (System.nanoTime() > deadlineNanos) {
      LOG.info("{} partitions could not be handed over in time", led.size());
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<?>[] transfers =
        led.stream()
            .map(partition -> transfer(partition).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(transfers)
        .completeOnTimeout(
            null, Math.max(1, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)
        .thenComposeAsync(
            all -> round(),
            CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS));
  }

  /**
   * Transfers to the follower with the least lag among those heard from recently. In an idle
   * partition, even a disconnected follower has no lag.
   */
  private CompletionStage<Void> transfer(PartitionStatus partition) {
    String successor =
        partition.followers().stream()
            .min(
                Comparator.comparing(
                        (PartitionStatus.Follower follower) ->
                            !store.replicas().hasHeardFrom(follower.node(), MAX_SILENCE))
                    .thenComparingLong(PartitionStatus.Follower::lag))
            .orElseThrow()
            .node();
    return store
        .replicas()
        .transferLeadership(partition.partition(), successor)
        .handle(
            (done, failure) -> {
              if (failure == null) {
                transferred.add(partition.partition());
              } else {
                LOG.debug(
                    "partition {} was not taken by {}", partition.partition(), successor, failure);
              }
              return null;
            });
  }
}
