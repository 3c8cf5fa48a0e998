package dev.staffetta.placement;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides whether a node's disk is slow: slow in itself, and much slower than most others. If all
 * disks are slow, moving leadership gains nothing. Not thread-safe.
 */
final class SlowDiskPolicy {
  /** A disk must be healthy for this long before its node leads again. */
  static final Duration RECOVERY = Duration.ofSeconds(10);

  private static final int SLOWNESS_FACTOR = 4;

  private final Duration threshold;
  private OptionalLong lastSlowNanos = OptionalLong.empty();

  /**
   * Creates the policy.
   *
   * @param threshold the fsync latency from which a disk is suspect; zero disables the check
   */
  SlowDiskPolicy(Duration threshold) {
    this.threshold = threshold;
  }

  /** Whether a latency is high enough to be compared with the other nodes'. */
  boolean isSuspect(Duration latency) {
    return !threshold.isZero() && latency.compareTo(threshold) >= 0;
  }

  /** Compares this node's latency with those of the other nodes that answered. */
  void compare(Duration own, List<Duration> others, long nowNanos) {
    long faster =
        others.stream()
            .filter(other -> other.multipliedBy(SLOWNESS_FACTOR).compareTo(own) <= 0)
            .count();
    // A stalled disk can keep this node from asking, which is no sign of recovery.
    boolean isSlower = others.isEmpty() ? isSlow(nowNanos) : 2 * faster > others.size();
    if (isSuspect(own) && isSlower) {
      lastSlowNanos = OptionalLong.of(nowNanos);
    }
  }

  boolean isSlow(long nowNanos) {
    return lastSlowNanos.isPresent() && nowNanos - lastSlowNanos.getAsLong() < RECOVERY.toNanos();
  }
}
