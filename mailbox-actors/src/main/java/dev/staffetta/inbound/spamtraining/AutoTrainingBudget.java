package dev.staffetta.inbound.spamtraining;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits how many cold spam models a node loads for automatic training, which nobody waits for.
 * Loading one costs more than the delivery, and a later message trains it just as well.
 * Thread-safe.
 */
final class AutoTrainingBudget {
  static final int LOADS_PER_SECOND = 2;
  static final int BURST = 10;

  private static final long NANOS_PER_LOAD = Duration.ofSeconds(1).toNanos() / LOADS_PER_SECOND;

  private final LongSupplier nanoTime;

  /** When the budget was or will be zero. Guarded by this object's lock. */
  private long emptyAtNanos;

  AutoTrainingBudget(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.emptyAtNanos = nanoTime.getAsLong() - BURST * NANOS_PER_LOAD;
  }

  synchronized boolean tryAcquire() {
    long now = nanoTime.getAsLong();
    long available = Math.min(now - emptyAtNanos, BURST * NANOS_PER_LOAD);
    if (available < NANOS_PER_LOAD) {
      return false;
    }
    emptyAtNanos = now - available + NANOS_PER_LOAD;
    return true;
  }
}
