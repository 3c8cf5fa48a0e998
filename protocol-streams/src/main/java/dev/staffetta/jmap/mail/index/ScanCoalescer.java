package dev.staffetta.jmap.mail.index;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs one scan at a time for all callers. A scan in progress may already have passed a change that
 * a new caller must see, so callers that arrive during it share the next one. Thread-safe.
 */
final class ScanCoalescer<T> {
  private final Supplier<CompletionStage<T>> look;
  private final Executor executor;
  private boolean isLooking;
  private Optional<CompletableFuture<T>> next = Optional.empty();

  /**
   * @param executor where each look begins that somebody waited for
   */
  ScanCoalescer(Supplier<CompletionStage<T>> look, Executor executor) {
    this.look = look;
    this.executor = executor;
  }

  /** The outcome of a look that begins after this call. */
  CompletionStage<T> next() {
    CompletableFuture<T> mine;
    synchronized (this) {
      mine = next.orElseGet(CompletableFuture::new);
      next = Optional.of(mine);
      if (isLooking) {
        return mine;
      }
      isLooking = true;
    }
    start();
    return mine;
  }

  private void start() {
    CompletableFuture<T> round;
    synchronized (this) {
      if (next.isEmpty()) {
        isLooking = false;
        return;
      }
      round = next.get();
      next = Optional.empty();
    }
    CompletionStage<T> looked;
    try {
      looked = look.get();
    } catch (RuntimeException e) {
      looked = CompletableFuture.failedStage(e);
    }
    looked.whenComplete(
        (outcome, failure) -> {
          // Those who wait for the next need not wait for what this one's do with their answer.
          executor.execute(this::start);
          if (failure == null) {
            round.complete(outcome);
          } else {
            round.completeExceptionally(failure);
          }
        });
  }
}
