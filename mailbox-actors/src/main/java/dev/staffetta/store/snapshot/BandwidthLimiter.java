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

  /** When all that was let through so far is gone; guarded by this, as is the next. */
  private long free;

  private boolean used;

  public BandwidthLimiter(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
  }

  /** How many nanoseconds to wait before these bytes may go. */
  public synchronized long delayNanos(long bytes) {
    long now = nanoTime.getAsLong();
    if (!used || free - now < 0) {
      free = now;
    }
    used = true;
    long delay = free - now;
    free += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
    return delay;
  }
}
