package dev.staffetta.nemesis.fault;

import dev.staffetta.nemesis.load.FaultTimeline;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Extends the grace period of a node that is still rejoining when it should be healthy. A node that
 * was marked down restarts all its services, which is slow on a busy machine.
 */
final class RejoinGracePeriod {
  /** Longer than a readiness check may take. */
  private static final Duration AT_ONCE = Duration.ofSeconds(8);

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

  private final FaultTimeline faultTimeline;
  private final Predicate<String> isReady;
  private final LongSupplier now;
  private final Function<Duration, Executor> delayedExecutor;

  /**
   * Creates the grace period tracker of one cluster.
   *
   * @param delayedExecutor runs a task after the given delay
   */
  RejoinGracePeriod(
      FaultTimeline faultTimeline,
      Predicate<String> isReady,
      LongSupplier now,
      Function<Duration, Executor> delayedExecutor) {
    this.faultTimeline = faultTimeline;
    this.isReady = isReady;
    this.now = now;
    this.delayedExecutor = delayedExecutor;
  }

  /** Expects the node to be healthy within the given time. */
  void expect(String node, Duration within) {
    long from = now.getAsLong();
    delayedExecutor.apply(within.minus(AT_ONCE)).execute(() -> look(node, from));
  }

  private void look(String node, long from) {
    if (!isReady.test(node)) {
      faultTimeline.prolong(node, from, now.getAsLong() + AT_ONCE.toNanos());
      delayedExecutor.apply(BETWEEN_LOOKS).execute(() -> look(node, from));
    }
  }
}
