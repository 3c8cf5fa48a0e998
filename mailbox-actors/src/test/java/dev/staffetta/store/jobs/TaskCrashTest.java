package dev.staffetta.store.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.identity.StoreIdentity;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task that ends a real process, as a lack of memory does. */
@Tag("release")
class TaskCrashTest {
  private static final int CRASHED = 3;

  @Test
  void nodeSurvivesItsFourthStartAfterATaskCrashedItThreeTimes(@TempDir Path directory)
      throws Exception {
    for (int expected : new int[] {CRASHED, CRASHED, CRASHED, 0}) {
      Process node =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty(
                      "surefire.test.class.path", System.getProperty("java.class.path")),
                  CrashingNode.class.getName(),
                  directory.toString())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(node.exitValue()).isEqualTo(expected);
      } finally {
        node.destroyForcibly();
      }
    }
  }

  static final class CrashingNode {
    private CrashingNode() {}

    public static void main(String[] arguments) {
      try (Store store =
          TestStores.at(Path.of(arguments[0], "store"), "partitions = 1")
              .finalizedLevel(StoreIdentity.SUPPORTED_LEVEL)
              .open()) {
        TestStores.await(
            store
                .jobs()
                .run(
                    Job.EXPIRY,
                    "poison",
                    false,
                    () -> {
                      Runtime.getRuntime().halt(CRASHED);
                      return CompletableFuture.completedStage(true);
                    }));
      }
      System.exit(0);
    }
  }
}
