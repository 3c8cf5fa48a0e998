package dev.staffetta.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An operator whose machines stall for long raises {@code cluster.failures.acceptable-pause}. */
@Tag("cluster")
@Tag("release")
class LongStallIT {
  private static final Duration ACCEPTABLE_PAUSE = Duration.ofSeconds(20);
  private static final Duration STALL = Duration.ofSeconds(14);

  /** The failure detector ignores the store connections to a member for this long. */
  private static final Duration NEW_MEMBER_TIME = ACCEPTABLE_PAUSE.multipliedBy(5);

  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void aNodeThatStallsForLessThanTheAcceptablePauseStaysReachable() throws Exception {
    List<String> settings =
        List.of(
            "staffetta.cluster.failures.acceptable-pause = " + ACCEPTABLE_PAUSE.toSeconds() + "s");
    try (ProcessCluster cluster =
        ProcessCluster.of(ServerProcess.repository(), directory, settings)) {
      cluster.add(1, 2, 3);
      assertThat(cluster.awaitReady(LIMIT)).isEmpty();
      assertThirdNodeStaysReachable(cluster, NEW_MEMBER_TIME);

      cluster.process(3).signal("STOP");
      try {
        assertThirdNodeStaysReachable(cluster, STALL);
      } finally {
        cluster.process(3).signal("CONT");
      }

      assertThat(cluster.awaitReady(LIMIT)).isEmpty();
      assertThat(cluster.countInLog(3, "marked it down")).isZero();
    }
  }

  private static void assertThirdNodeStaysReachable(ProcessCluster cluster, Duration time) {
    await()
        .pollInterval(Duration.ofMillis(500))
        .during(time)
        .atMost(time.plusSeconds(10))
        .untilAsserted(
            () -> {
              assertThat(cluster.countInLog(1, "node3 is unreachable")).isZero();
              assertThat(cluster.countInLog(2, "node3 is unreachable")).isZero();
            });
  }
}
