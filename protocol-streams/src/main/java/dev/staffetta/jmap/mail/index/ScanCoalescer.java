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
  private final Supplier<CompletionStage<T>> scan;
  private final Executor executor;
  private boolean isScanning;
  private Optional<CompletableFuture<T>> nextResult = Optional.empty();

  /**
   * Creates a coalescer.
   *
   * @param executor starts each scan that callers had to wait for
   */
  ScanCoalescer(Supplier<CompletionStage<T>> scan, Executor executor) {
    this.scan = scan;
    this.executor = executor;
  }

  /** The result of a scan that starts after this call. */
  CompletionStage<T> next() {
    CompletableFuture<T> result;
    synchronized (this) {
      result = nextResult.orElseGet(CompletableFuture::new);
      nextResult = Optional.of(result);
      if (isScanning) {
        return result;
      }
      isScanning = true;
    }
    start();
    return result;
  }

  private void start() {
    CompletableFuture<T> round;
    synchronized (this) {
      if (nextResult.isEmpty()) {
        isScanning = false;
        return;
      }
      round = nextResult.get();
      nextResult = Optional.empty();
    }
    CompletionStage<T> scanned;
    try {
      scanned = scan.get();
    } catch (RuntimeException e) {
      scanned = CompletableFuture.failedStage(e);
    }
    scanned.whenComplete(
        (outcome, failure) -> {
          // Start the next scan first, so that its callers do not wait for the callbacks of this
          // one.
          executor.execute(this::start);
          if (failure == null) {
            round.complete(outcome);
          } else {
            round.completeExceptionally(failure);
          }
        });
  }
}
