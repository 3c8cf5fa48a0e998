package dev.staffetta.nemesis.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.load.FaultTimeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class RejoinGracePeriodTest {
  private static final Duration WITHIN = Duration.ofSeconds(20);

  private final FaultTimeline disturbances = new FaultTimeline();
  private final Queue<Runnable> looks = new ArrayDeque<>();
  private long now;
  private boolean isReady;
  private final RejoinGracePeriod aftermath =
      new RejoinGracePeriod(
          disturbances, node -> isReady, () -> now, pause -> look -> after(pause, look));

  private void after(Duration pause, Runnable look) {
    looks.add(
        () -> {
          now += pause.toNanos();
          look.run();
        });
  }

  private boolean isExcused() {
    return disturbances.excuse("node1", now, now);
  }

  @Test
  void aNodeIsExcusedForAsLongAsItTakesToBeginAnew() {
    aftermath.expect("node1", WITHIN);
    while (now < 3 * WITHIN.toNanos()) {
      looks.remove().run();
      assertThat(isExcused()).isTrue();
    }
    isReady = true;
    looks.remove().run();
    assertThat(looks).isEmpty();
    now += WITHIN.toNanos();
    assertThat(isExcused()).isFalse();
  }

  @Test
  void oneThatIsReadyInTimeIsNot() {
    isReady = true;
    aftermath.expect("node1", WITHIN);
    looks.remove().run();
    assertThat(looks).isEmpty();
    assertThat(isExcused()).isFalse();
  }
}
