package dev.staffetta.nemesis;

import java.io.IOException;
import java.time.Duration;

/** Polls for what another process does. */
public final class Await {
  private static final int POLL_MILLIS = 200;

  /** What is waited for. */
  public interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private Await() {}

  /** Whether the condition comes to hold in time. */
  public static boolean within(Duration limit, Condition condition)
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
  public static void until(String what, Duration limit, Condition condition)
      throws IOException, InterruptedException {
    if (!within(limit, condition)) {
      throw new IOException("waited " + limit + " in vain until " + what);
    }
  }
}
