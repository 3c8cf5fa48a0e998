package dev.staffetta.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.history.Violation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The one cluster test of a plain build: three processes under load, one of which is killed. */
class FailoverIT {
  private static final long SEED = 1;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void nothingAcknowledgedIsLostWhenOneOfThreeNodesIsKilled() throws Exception {
    try (FaultRoundRunner run =
        new FaultRoundRunner(
            directory, 3, 6, List.of(FaultKind.KILL), SEED, "", line -> System.out.println(line))) {
      List<Violation> violations = run.run(1, 1);
      if (!violations.isEmpty()) {
        run.report(violations);
      }
      assertThat(violations).isEmpty();
    }
  }
}
