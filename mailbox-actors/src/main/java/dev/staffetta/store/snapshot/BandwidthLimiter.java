package dev.staffetta.store.snapshot;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits a byte rate by telling each caller how long to wait. Unused capacity does not accumulate,
 * so an idle period is not followed by a burst.
 */
public final class BandwidthLimiter {
  private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  /**
   * The time at which all bytes admitted so far have been paid for. Guarded by this, as is the next
   * field.
   */
  private long freeAtNanos;

  private boolean hasBeenUsed;

  public BandwidthLimiter(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
  }

  /** Counts bytes, and returns how many nanoseconds to wait before transferring them. */
  public synchronized long delayNanos(long bytes) {
    long now = nanoTime.getAsLong();
    if (!hasBeenUsed || freeAtNanos - now < 0) {
      freeAtNanos = now;
    }
    hasBeenUsed = true;
    long delay = freeAtNanos - now;
    freeAtNanos += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
    return delay;
  }
}
