package dev.staffetta.webhook;

import dev.staffetta.async.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a bounded number of events in memory until the store takes them, long enough to outlast a
 * failover. Thread-safe.
 */
final class PublishRetrier {
  private static final Logger log = LoggerFactory.getLogger(PublishRetrier.class);
  private static final int MAX_EVENTS = 10_000;
  private static final int ATTEMPTS = 30;

  /** An unavailable backlog must not stop a suspension, a password change or a delivery. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Runnable::run);

  private final Semaphore permits = new Semaphore(MAX_EVENTS);
  private final Executor executor;
  private final WebhookMeters meters;

  PublishRetrier(Executor executor, WebhookMeters meters) {
    this.executor = executor;
    this.meters = meters;
  }

  /** Never fails: an event that cannot be stored is counted. */
  CompletionStage<Void> run(Supplier<CompletionStage<Void>> publish) {
    if (!permits.tryAcquire()) {
      meters.countUnstored();
      return Stages.done();
    }
    return attempt(publish, ATTEMPTS)
        .handle(
            (done, failure) -> {
              permits.release();
              if (failure != null) {
                meters.countUnstored();
                log.debug("Cannot store a webhook event", failure);
              }
              return null;
            });
  }

  static CompletionStage<Void> waitBriefly(CompletionStage<?> stage) {
    return stage
        .thenAccept(done -> {})
        .toCompletableFuture()
        .completeOnTimeout(null, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Void> attempt(Supplier<CompletionStage<Void>> publish, int attempts) {
    CompletionStage<Void> first = Stages.done().thenComposeAsync(start -> publish.get(), executor);
    return attempts == 1
        ? first
        : first.exceptionallyComposeAsync(failure -> attempt(publish, attempts - 1), AFTER_PAUSE);
  }
}
