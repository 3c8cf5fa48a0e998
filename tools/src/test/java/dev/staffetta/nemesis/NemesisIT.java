package dev.staffetta.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.SickNodeFaults.Kind;
import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.SplitStep;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run of {@code node/bin/nemesis}. Repeat a failure with {@code
 * -Dstaffetta.nemesis.seed=…}.
 */
@Tag("cluster")
class NemesisIT {
  /** Fixed for reproducible builds; {@code node/bin/nemesis} picks a new seed for each run. */
  private static final long SEED = 33_746_066_780_579L;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void healthyNodesStayInServiceDuringAPauseABrokenLinkAndAHangingDisk() throws Exception {
    List<Kind> kinds = List.of(Kind.PAUSE, Kind.ONE_WAY, Kind.HANG);
    SickNodeScenario.Plan plan =
        new SickNodeScenario.Plan(kinds, kinds.size(), Duration.ofSeconds(14), SEED);
    try (Scenario scenario =
        new SickNodeScenario(
            ServerProcess.repository(), directory, plan, line -> System.out.println(line))) {
      assertThat(scenario.runAndCheckStore()).isEmpty();
    }
  }

  @Test
  void anyThreeConsecutiveSeedsCoverAllRecoveries() {
    List<Recovery> all = List.of(Recovery.values());
    for (long first = -10; first < 10; first++) {
      assertThat(LongStream.range(first, first + 3).boxed())
          .flatMap(seed -> Recovery.ofSeed(seed, 3, all))
          .containsAll(all);
    }
  }

  @Tag("release")
  @Test
  void guaranteesHoldUnderInjectedFaults() throws Exception {
    List<FaultKind> ofProcesses =
        List.of(
            FaultKind.KILL,
            FaultKind.STOP,
            FaultKind.CUT,
            FaultKind.DISK,
            FaultKind.SLOW,
            FaultKind.RESTART);
    List<List<List<FaultKind>>> rounds =
        List.of(
            List.of(ofProcesses, ofProcesses, List.of(FaultKind.SPLIT)),
            List.of(
                List.of(FaultKind.SPLIT),
                List.of(FaultKind.FLIP, FaultKind.LOSE),
                List.of(FaultKind.POWER)));
    int nodes = 3;
    long seed = Long.getLong("staffetta.nemesis.seed", SEED);
    System.out.println("NemesisIT: " + nodes + " nodes, seed " + seed);
    try (FaultRoundRunner run =
        new FaultRoundRunner(
            directory,
            nodes,
            6,
            List.of(FaultKind.values()),
            seed,
            "",
            line -> System.out.println(line))) {
      run.planSplits(
          new SplitFault.AtStep(SplitStep.PARENT_WRITE, FaultKind.KILL, true),
          new SplitFault.Slow());
      for (int round = 1; round <= rounds.size(); round++) {
        List<Violation> violations = run.run(round, rounds.get(round - 1));
        if (!violations.isEmpty()) {
          run.report(violations);
        }
        assertThat(violations).as("seed %d, round %d", seed, round).isEmpty();
      }
    }
  }
}
