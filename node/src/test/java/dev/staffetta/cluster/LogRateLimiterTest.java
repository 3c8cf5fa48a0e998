package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final LogRateLimiter told = new LogRateLimiter();

  @Test
  void aMatterIsNewsOnceAMinute() {
    assertThat(told.tryAcquire("node1", 0)).isTrue();
    assertThat(told.tryAcquire("node1", MINUTE - 1)).isFalse();
    assertThat(told.tryAcquire("node2", MINUTE - 1)).isTrue();
    assertThat(told.tryAcquire("node1", MINUTE)).isTrue();
  }

  @Test
  void whoComesUnderManyNamesDoesNotFillTheLog() {
    assertThat(LongStream.range(0, 1000).filter(i -> told.tryAcquire("node" + i, i)).count())
        .isEqualTo(10);
  }
}
