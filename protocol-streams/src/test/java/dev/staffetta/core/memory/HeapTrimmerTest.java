package dev.staffetta.core.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  @Test
  void anIdleProcessReturnsTheHeapOfItsBusiestMoment() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms8m",
                "-Xmx1g",
                "-XX:+UseG1GC",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-cp",
                System.getProperty(
                    "surefire.test.class.path", System.getProperty("java.class.path")),
                Burst.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the heap has shrunk").isTrue();
      assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("shrunk");
    } finally {
      process.destroyForcibly();
    }
  }

  /** Fills 200 MB, drops them, and ends once its heap is small again. */
  static final class Burst {
    private Burst() {}

    public static void main(String[] arguments) {
      List<byte[]> held = new ArrayList<>();
      while (held.size() < 2_000) {
        held.add(new byte[100_000]);
      }
      held.clear();
      HeapTrimmer.start(Duration.ofMillis(100));
      while (Runtime.getRuntime().totalMemory() > 50 << 20) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }
      System.out.println("shrunk");
    }
  }
}
