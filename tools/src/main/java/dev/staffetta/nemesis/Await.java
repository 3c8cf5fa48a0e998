package dev.staffetta.nemesis;

import java.io.IOException;
import java.time.Duration;

/** Polls for what another process does. */
final class Await {
  private static final int POLL_MILLIS = 200;

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private Await() {}

  /** Whether the condition comes to hold in time. */
  static boolean within(Duration limit, Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  /** Throws unless the condition comes to hold in time. */
  static void until(String what, Duration limit, Condition condition)
      throws IOException, InterruptedException {
    if (!within(limit, condition)) {
      throw new IOException("waited " + limit + " in vain until " + what);
    }
  }
}
