package dev.staffetta.nemesis.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.fault.CrashLogCheck;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code node/bin/nemesis --model}. */
class ModelIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void theInvariantsHoldInSomeHistories() throws Exception {
    Consumer<String> out = System.out::println;
    try (ModelRun run = new ModelRun(ServerProcess.repository(), directory, 1, out)) {
      assertThat(run.run(Long.getLong("seed", 1), 20, false)).isEmpty();
    }
    assertThat(CrashLogCheck.run(directory)).isEmpty();
  }
}
