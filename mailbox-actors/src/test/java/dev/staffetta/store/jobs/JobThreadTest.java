package dev.staffetta.store.jobs;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class JobThreadTest {
  @Test
  void aTaskThatThrowsRunsAgain() {
    AtomicInteger runs = new AtomicInteger();
    try (JobThread thread = new JobThread("test")) {
      thread.every(
          Duration.ofMillis(1),
          () -> {
            runs.incrementAndGet();
            throw new IllegalStateException("a failure that the test causes");
          });

      await().until(() -> runs.get() > 2);
    }
  }
}
