package dev.staffetta.store.throttle;

import dev.staffetta.store.api.StoreTraffic;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits a node's background work (transfers, compaction, scrubbing) so that writes stay fast.
 * There is no limit while the node is idle. Otherwise the rate starts at a minimum, grows while
 * write latency stays near what it is at that minimum, and is halved when it does not. The minimum
 * is above the rate of new mail, so that a replica always catches up. Thread-safe.
 */
public final class AdaptiveRateLimiter {
  static final double MIN_BYTES_PER_SECOND = 8 << 20;

  private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  /**
   * The time without answered writes after which the node counts as idle; not shorter, because
   * stuck writes are not answered either.
   */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final double TOLERATED_SLOWDOWN = 1.3;
  private static final double GROWTH_FACTOR = 1.1;
  private static final double MIN_RATE_PER_APPLIED_BYTE = 2;

  /** The weight of a new sample in the moving averages. */
  private static final double SMOOTHING = 0.1;

  private final LongSupplier nanoTime;
  private StoreTraffic lastTraffic = new StoreTraffic(0, 0, 0);
  private long lastSampleNanos;
  private long lastWriteNanos;
  private long bytesSinceSample;
  private double appliedBytesPerSecond;

  /** The write latency with little or no background work; 0 if not known yet. */
  private double baselineNanos;

  private double bytesPerSecond = Double.POSITIVE_INFINITY;
  private boolean isAtMinimum;

  /** When the bytes that were admitted so far are paid for. */
  private long freeAtNanos;

  public AdaptiveRateLimiter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastSampleNanos = nanoTime.getAsLong();
    this.lastWriteNanos = lastSampleNanos;
    this.freeAtNanos = lastSampleNanos;
  }

  /** Adjusts the rate; to be called a few times a second with the node's totals. */
  public synchronized void sample(StoreTraffic traffic) {
    long now = nanoTime.getAsLong();
    double seconds = Math.max(1, now - lastSampleNanos) / NANOS_PER_SECOND;
    long entries = traffic.answeredEntries() - lastTraffic.answeredEntries();
    long applied = traffic.appliedBytes() - lastTraffic.appliedBytes();
    appliedBytesPerSecond += SMOOTHING * (applied / seconds - appliedBytesPerSecond);
    if (entries > 0) {
      lastWriteNanos = now;
      adjust(
          (traffic.nanosToAnswer() - lastTraffic.nanosToAnswer()) / (double) entries,
          bytesSinceSample / seconds);
    } else if (now - lastWriteNanos >= IDLE_NANOS) {
      bytesPerSecond = Double.POSITIVE_INFINITY;
      isAtMinimum = false;
    }
    lastTraffic = traffic;
    lastSampleNanos = now;
    bytesSinceSample = 0;
  }

  private void adjust(double latencyNanos, double usedPerSecond) {
    if (usedPerSecond == 0 || isAtMinimum) {
      baselineNanos += (baselineNanos == 0 ? 1 : SMOOTHING) * (latencyNanos - baselineNanos);
    }
    double wanted;
    if (baselineNanos == 0) {
      wanted = 0;
    } else if (latencyNanos > TOLERATED_SLOWDOWN * baselineNanos) {
      wanted = Math.min(bytesPerSecond, usedPerSecond) / 2;
    } else {
      // A rate that is not used proves nothing.
      wanted = Math.min(bytesPerSecond * GROWTH_FACTOR, 2 * usedPerSecond);
    }
    double minimum =
        Math.max(MIN_BYTES_PER_SECOND, MIN_RATE_PER_APPLIED_BYTE * appliedBytesPerSecond);
    isAtMinimum = wanted <= minimum;
    bytesPerSecond = Math.max(minimum, wanted);
  }

  /** Counts bytes of background work, and returns how many nanoseconds to wait before it. */
  public synchronized long delayNanos(long bytes) {
    long now = nanoTime.getAsLong();
    long delay = Math.max(0, freeAtNanos - now);
    freeAtNanos = now + delay + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
    bytesSinceSample += bytes;
    return delay;
  }

  /** Counts bytes of background work, and waits as long as the rate requires. */
  public void acquire(long bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(delayNanos(bytes));
  }

  synchronized double bytesPerSecond() {
    return bytesPerSecond;
  }
}
