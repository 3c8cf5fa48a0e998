package dev.staffetta.store.link;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How quickly a follower acknowledges its leader's log, which decides whether appends to it may be
 * delayed and batched.
 *
 * <p>With three replicas, the leader and one follower are a quorum, and nobody waits for the third.
 * So while the faster follower keeps up, the other gets the accumulated entries in one batch: one
 * frame and one fsync for many entries. No guarantee depends on this: an entry is committed when a
 * quorum has it. Times are from {@link System#nanoTime}.
 *
 * @param sentNanos when the last batch was sent to the follower
 * @param isAwaited whether that batch is still unacknowledged
 * @param roundTripNanos the smoothed round-trip time
 */
record FollowerLatency(long sentNanos, boolean isAwaited, long roundTripNanos) {

  /** The maximum time for which entries are batched; less than the heartbeat interval. */
  static final Duration MAX_BATCH_DELAY = Duration.ofMillis(250);

  /** A follower that takes longer than this for a batch is not relied on to form the quorum. */
  static final Duration SLOW_FOLLOWER_THRESHOLD = Duration.ofMillis(50);

  /** A follower that takes this much more than twice as long as the other is at a distant site. */
  private static final Duration DISTANT_MARGIN = Duration.ofMillis(10);

  /** The latest round trip has a weight of one in this many in the moving average. */
  private static final int SMOOTHING_DIVISOR = 4;

  /** The initial state of a follower that has not acknowledged anything yet. */
  static FollowerLatency at(long nowNanos) {
    return new FollowerLatency(
        nowNanos - MAX_BATCH_DELAY.toNanos(), false, SLOW_FOLLOWER_THRESHOLD.toNanos());
  }

  FollowerLatency sent(long nowNanos) {
    return new FollowerLatency(nowNanos, true, roundTripNanos);
  }

  FollowerLatency acknowledged(long nowNanos) {
    long elapsedNanos = Math.min(nowNanos - sentNanos, TimeUnit.SECONDS.toNanos(1));
    return new FollowerLatency(
        sentNanos, false, roundTripNanos + (elapsedNanos - roundTripNanos) / SMOOTHING_DIVISOR);
  }

  /**
   * For how long appends to this follower may be delayed; zero or less means send now.
   *
   * @param other the latency of a follower that is responding and has all committed entries
   * @param isCaughtUp whether this follower has all committed entries too
   */
  long delayNanos(FollowerLatency other, boolean isCaughtUp, long nowNanos) {
    if (isCaughtUp && roundTripNanos <= other.roundTripNanos) {
      return 0;
    }
    // Otherwise one slow fsync on this follower would make every commit wait for the distant site
    // until the batch is due, since that site is then always ahead.
    if (other.roundTripNanos > 2 * roundTripNanos + DISTANT_MARGIN.toNanos()) {
      return 0;
    }
    long nanosUntilOtherIsSlow =
        SLOW_FOLLOWER_THRESHOLD.toNanos() - (other.isAwaited ? nowNanos - other.sentNanos : 0);
    return Math.min(nanosUntilOtherIsSlow, MAX_BATCH_DELAY.toNanos() - (nowNanos - sentNanos));
  }
}
