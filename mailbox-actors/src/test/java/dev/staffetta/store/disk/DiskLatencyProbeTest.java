package dev.staffetta.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskLatencyProbeTest {
  private static final Duration FAST = Duration.ofMillis(2);
  private static final Duration SLOW = Duration.ofMillis(500);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private long nanos;
  private DiskLatencyProbe.SyncedWrite write;
  private final DiskLatencyProbe probe = new DiskLatencyProbe(() -> write.run(), () -> nanos);

  @Test
  void shortLatencySpikeIsIgnoredButSustainedSlownessCounts() {
    measure(10, FAST);
    measure(3, SLOW);
    assertThat(probe.latency()).isEqualTo(FAST);
    measure(2, SLOW);
    assertThat(probe.latency()).isEqualTo(SLOW);
    measure(4, FAST);
    assertThat(probe.latency()).isEqualTo(FAST);
  }

  /** Each node's probe has its own phase, so another node's disk may be a sample ahead. */
  @Test
  void aDiskNeverLooksSlowerThanItDidASampleEarlierOrLater() {
    List<Duration> lows = new ArrayList<>();
    List<Duration> highs = new ArrayList<>();
    for (Duration latency : List.of(FAST, SLOW, FAST)) {
      for (int i = 0; i < 12; i++) {
        measure(1, latency);
        lows.add(probe.lowEstimate());
        highs.add(probe.highEstimate());
      }
    }

    assertThat(lows).contains(SLOW);
    for (int i = 1; i < lows.size(); i++) {
      assertThat(lows.get(i)).isLessThanOrEqualTo(highs.get(i - 1));
      assertThat(lows.get(i - 1)).isLessThanOrEqualTo(highs.get(i));
    }
  }

  @Test
  void aDiskThatIsFastNowAndThenIsStillSlow() {
    for (int i = 0; i < 5; i++) {
      measure(1, FAST);
      measure(2, SLOW);
    }
    assertThat(probe.latency()).isEqualTo(SLOW);
  }

  @Test
  void aHangCountsWhileItLastsAndNotAfterwards() {
    measure(10, FAST);
    List<Duration> seen = new ArrayList<>();
    write =
        () -> {
          for (int second = 0; second < 30; second++) {
            nanos += SECOND.toNanos();
            seen.add(probe.latency());
          }
        };
    probe.measure();
    assertThat(seen).startsWith(FAST, Duration.ofSeconds(2)).endsWith(Duration.ofSeconds(30));
    assertThat(probe.latency()).isEqualTo(FAST);
  }

  @Test
  void aHangRaisesTheHighEstimateAtOnceAndTheLowOneWhenItIsAStall() {
    measure(10, FAST);
    List<Duration> lows = new ArrayList<>();
    List<Duration> highs = new ArrayList<>();
    write =
        () -> {
          for (int second = 0; second < 2; second++) {
            nanos += SECOND.toNanos();
            lows.add(probe.lowEstimate());
            highs.add(probe.highEstimate());
          }
        };
    probe.measure();
    assertThat(lows).containsExactly(FAST, DiskLatencyProbe.STALL);
    assertThat(highs).containsExactly(SECOND, DiskLatencyProbe.STALL);
  }

  @Test
  void writesThatKeepFailingCountAsAHang() {
    write =
        () -> {
          throw new IOException("Input/output error");
        };
    for (int i = 0; i < 3; i++) {
      probe.measure();
      nanos += SECOND.toNanos();
    }
    assertThat(probe.latency()).isEqualTo(Duration.ofSeconds(3));
    measure(1, FAST);
    assertThat(probe.latency()).isLessThanOrEqualTo(FAST);
  }

  private void measure(int times, Duration latency) {
    write = () -> nanos += latency.toNanos();
    for (int i = 0; i < times; i++) {
      nanos += SECOND.toNanos();
      probe.measure();
    }
  }
}
