package dev.staffetta.nemesis.fault;

import dev.staffetta.nemesis.load.FaultTimeline;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A node that was given up closes all it had and begins anew, which takes longest on a machine with
 * much to do. If it is at that when its time to be well has come, it is excused until it is ready.
 */
final class RejoinGracePeriod {
  /** Longer than the look whether it is ready may take. */
  private static final Duration AT_ONCE = Duration.ofSeconds(8);

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

  private final FaultTimeline disturbances;
  private final Predicate<String> isReady;
  private final LongSupplier now;
  private final Function<Duration, Executor> later;

  /**
   * For the nodes of one cluster.
   *
   * @param later runs something after that time
   */
  RejoinGracePeriod(
      FaultTimeline disturbances,
      Predicate<String> isReady,
      LongSupplier now,
      Function<Duration, Executor> later) {
    this.disturbances = disturbances;
    this.isReady = isReady;
    this.now = now;
    this.later = later;
  }

  /** It is expected to be well after that time. */
  void expect(String node, Duration within) {
    long from = now.getAsLong();
    later.apply(within.minus(AT_ONCE)).execute(() -> look(node, from));
  }

  private void look(String node, long from) {
    if (!isReady.test(node)) {
      disturbances.prolong(node, from, now.getAsLong() + AT_ONCE.toNanos());
      later.apply(BETWEEN_LOOKS).execute(() -> look(node, from));
    }
  }
}
