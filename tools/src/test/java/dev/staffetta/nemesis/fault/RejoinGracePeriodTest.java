package dev.staffetta.nemesis.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.load.FaultTimeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class RejoinGracePeriodTest {
  private static final Duration WITHIN = Duration.ofSeconds(20);

  private final FaultTimeline faultTimeline = new FaultTimeline();
  private final Queue<Runnable> scheduledChecks = new ArrayDeque<>();
  private long now;
  private boolean isReady;
  private final RejoinGracePeriod gracePeriod =
      new RejoinGracePeriod(
          faultTimeline, node -> isReady, () -> now, pause -> look -> after(pause, look));

  private void after(Duration pause, Runnable look) {
    scheduledChecks.add(
        () -> {
          now += pause.toNanos();
          look.run();
        });
  }

  private boolean isExcused() {
    return faultTimeline.excuse("node1", now, now);
  }

  @Test
  void aNodeIsExcusedUntilItHasRejoined() {
    gracePeriod.expect("node1", WITHIN);
    while (now < 3 * WITHIN.toNanos()) {
      scheduledChecks.remove().run();
      assertThat(isExcused()).isTrue();
    }
    isReady = true;
    scheduledChecks.remove().run();
    assertThat(scheduledChecks).isEmpty();
    now += WITHIN.toNanos();
    assertThat(isExcused()).isFalse();
  }

  @Test
  void aNodeThatIsReadyInTimeIsNotExcused() {
    isReady = true;
    gracePeriod.expect("node1", WITHIN);
    scheduledChecks.remove().run();
    assertThat(scheduledChecks).isEmpty();
    assertThat(isExcused()).isFalse();
  }
}
