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
 * @param sentNanos when it was sent its last piece
 * @param isAwaited whether that has no answer yet
 * @param roundTripNanos how long its answers took lately
 */
record FollowerLatency(long sentNanos, boolean isAwaited, long roundTripNanos) {

  /** For how long entries gather at most; less than the time between heartbeats. */
  static final Duration MAX_BATCH_DELAY = Duration.ofMillis(250);

  /** A follower that takes longer for a piece is not relied on. */
  static final Duration SLOW_FOLLOWER_THRESHOLD = Duration.ofMillis(50);

  /** A follower that takes this much more than twice as long as the other is at a distant site. */
  private static final Duration DISTANT_MARGIN = Duration.ofMillis(10);

  /** The last answer counts as one of so many. */
  private static final int SMOOTHING = 4;

  /** Of one that has taken nothing yet. */
  static FollowerLatency at(long nowNanos) {
    return new FollowerLatency(
        nowNanos - MAX_BATCH_DELAY.toNanos(), false, SLOW_FOLLOWER_THRESHOLD.toNanos());
  }

  FollowerLatency sent(long nowNanos) {
    return new FollowerLatency(nowNanos, true, roundTripNanos);
  }

  FollowerLatency acknowledged(long nowNanos) {
    long took = Math.min(nowNanos - sentNanos, TimeUnit.SECONDS.toNanos(1));
    return new FollowerLatency(
        sentNanos, false, roundTripNanos + (took - roundTripNanos) / SMOOTHING);
  }

  /**
   * For how long nothing needs to be sent to this follower; none or less: now.
   *
   * @param other of a follower that answers, and has all that was committed
   * @param isAsFar whether this one has that, too
   */
  long delayNanos(FollowerLatency other, boolean isAsFar, long nowNanos) {
    if (isAsFar && roundTripNanos <= other.roundTripNanos) {
      return 0;
    }
    // Else one slow fsync here would make every commit wait for the distant site until the batch
    // is due, since that site is then always ahead.
    if (other.roundTripNanos > 2 * roundTripNanos + DISTANT_MARGIN.toNanos()) {
      return 0;
    }
    long reliedOn =
        SLOW_FOLLOWER_THRESHOLD.toNanos() - (other.isAwaited ? nowNanos - other.sentNanos : 0);
    return Math.min(reliedOn, MAX_BATCH_DELAY.toNanos() - (nowNanos - sentNanos));
  }
}
