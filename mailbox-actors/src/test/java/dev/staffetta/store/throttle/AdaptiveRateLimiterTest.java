package dev.staffetta.store.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.api.StoreTraffic;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

class AdaptiveRateLimiterTest {
  private static final double MEGABYTE = 1 << 20;
  private static final double DISK_BYTES_PER_SECOND = 400 * MEGABYTE;

  private final AtomicLong now = new AtomicLong();
  private final AdaptiveRateLimiter limiter = new AdaptiveRateLimiter(now::get);
  private StoreTraffic traffic = new StoreTraffic(0, 0, 0);

  @Test
  void anIdleNodeHasNoLimit() {
    run(20, 100, 0, rate -> rate > 10 * MEGABYTE ? 50 : 2);
    run(3, 0, 0, rate -> 0);
    assertThat(run(10, 0, 0, rate -> 0)).isEqualTo(DISK_BYTES_PER_SECOND);
  }

  @Test
  void theRateGrowsWhileWritesDoNotSuffer() {
    run(20, 100, 0, rate -> 2);
    assertThat(run(10, 100, 0, rate -> 2)).isEqualTo(DISK_BYTES_PER_SECOND);
  }

  @Test
  void theRateSettlesBelowThePointAtWhichWritesSuffer() {
    DoubleUnaryOperator latency = rate -> rate > 100 * MEGABYTE ? 6 : 2;
    run(20, 100, 0, latency);
    assertThat(run(60, 100, 0, latency)).isBetween(50 * MEGABYTE, 100 * MEGABYTE);
  }

  @Test
  void theRateStaysAboveThatOfNewMail() {
    DoubleUnaryOperator latency = rate -> 1 + rate / MEGABYTE;
    run(20, 100, 30 * MEGABYTE, latency);
    assertThat(run(60, 100, 30 * MEGABYTE, latency)).isGreaterThan(55 * MEGABYTE);
  }

  @Test
  void callersAreDelayedByWhatWasAdmittedBefore() {
    run(5, 100, 0, rate -> 2);
    for (int i = 0; i < 2; i++) {
      now.addAndGet(10_000_000_000L);
      traffic = new StoreTraffic(traffic.answeredEntries() + 1, traffic.nanosToAnswer() + 1, 0);
      limiter.sample(traffic);
    }
    assertThat(limiter.delayNanos((long) AdaptiveRateLimiter.MIN_BYTES_PER_SECOND)).isZero();
    assertThat(limiter.delayNanos(1)).isEqualTo(1_000_000_000L);
  }

  /** Simulates background work at the maximum allowed rate; returns its mean rate. */
  private double run(
      int seconds, int writesPerSample, double mailPerSecond, DoubleUnaryOperator latencyMillis) {
    double sum = 0;
    for (int i = 0; i < 4 * seconds; i++) {
      double rate = Math.min(DISK_BYTES_PER_SECOND, limiter.bytesPerSecond());
      limiter.delayNanos((long) (rate / 4));
      sum += rate;
      now.addAndGet(250_000_000);
      traffic =
          new StoreTraffic(
              traffic.answeredEntries() + writesPerSample,
              traffic.nanosToAnswer()
                  + (long) (writesPerSample * 1e6 * latencyMillis.applyAsDouble(rate)),
              traffic.appliedBytes() + (long) (mailPerSecond / 4));
      limiter.sample(traffic);
    }
    return sum / (4 * seconds);
  }
}
