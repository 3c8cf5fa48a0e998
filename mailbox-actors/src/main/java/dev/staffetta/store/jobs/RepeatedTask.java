package dev.staffetta.store.jobs;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A timer's task that logs its failures instead of throwing them, since a scheduler would never run
 * it again. Of consecutive failures, only the first is a warning. Its runs must not overlap.
 */
final class RepeatedTask implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

  private final Runnable task;
  private boolean isFailing;

  RepeatedTask(Runnable task) {
    this.task = task;
  }

  @Override
  public void run() {
    try {
      task.run();
      isFailing = false;
    } catch (RuntimeException e) {
      boolean isStopping = Thread.currentThread().isInterrupted();
      log.atLevel(isFailing || isStopping ? Level.DEBUG : Level.WARN)
          .setCause(e)
          .log("A background task failed and will be retried");
      isFailing = true;
    }
  }
}
