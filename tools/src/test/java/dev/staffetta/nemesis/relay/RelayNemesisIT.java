package dev.staffetta.nemesis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run of {@code node/bin/nemesis --relay}. Repeat a failure with {@code
 * -Dstaffetta.nemesis.seed=…}.
 */
@Tag("cluster")
class RelayNemesisIT {
  /** Fixed for reproducible builds; {@code node/bin/nemesis} picks a new seed for each run. */
  private static final long SEED = 33_685_019_947_700L;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void acceptedMailIsDeliveredOrBouncedUnderInjectedFaults() throws Exception {
    long seed = Long.getLong("staffetta.nemesis.seed", SEED);
    RelayPlan plan =
        new RelayPlan(3, 300, 18, 2, Duration.ofSeconds(8), Duration.ofSeconds(8), 0, false, seed);
    System.out.println("RelayNemesisIT: seed " + seed);
    try (RelayRun run = new RelayRun(directory, plan, "", line -> System.out.println(line))) {
      assertThat(run.run()).as("seed %d", seed).isEmpty();
    }
  }
}
