package dev.staffetta.web;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an asynchronous task on request, one run at a time. Requests during a run lead to one more,
 * and a run that fails is repeated a second later. Thread-safe.
 */
final class CoalescingTask {
  private static final Logger LOG = LoggerFactory.getLogger(CoalescingTask.class);
  private static final Executor RETRY_EXECUTOR =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final Supplier<CompletionStage<Void>> task;
  private boolean isRunning;
  private boolean isRequested;
  private boolean isStopped;

  CoalescingTask(Supplier<CompletionStage<Void>> task) {
    this.task = task;
  }

  void request() {
    synchronized (this) {
      isRequested = true;
      if (isRunning) {
        return;
      }
      isRunning = true;
    }
    run(false);
  }

  synchronized void stop() {
    isStopped = true;
  }

  private void run(boolean isRetry) {
    synchronized (this) {
      isRunning = !isStopped && (isRequested || isRetry);
      isRequested = false;
      if (!isRunning) {
        return;
      }
    }
    CompletableFuture.completedStage(task)
        .thenCompose(Supplier::get)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                run(false);
              } else {
                LOG.debug("cannot read the states for push, retrying: {}", failure.toString());
                RETRY_EXECUTOR.execute(() -> run(true));
              }
            });
  }
}
