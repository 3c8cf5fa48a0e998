package dev.staffetta.admission;

import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides how long an account with a queue of large messages pauses after each. Even one at a time,
 * they can keep the CPUs and the partition's log busy, so the account gets a third of the time
 * while the small messages of others are delayed. Thread-safe.
 */
final class FloodPacer {
  /** An account pauses only if its next message has waited this long, so a burst does not. */
  static final Duration MIN_WAIT = Duration.ofMillis(500);

  private static final Duration DELAYED_WRITE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
  private static final int PAUSE_FACTOR = 2;

  private record DelayedWrite(AccountId account, long endNanos) {}

  private final LongSupplier nanoTime;
  private volatile Optional<DelayedWrite> lastDelayed = Optional.empty();

  FloodPacer(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void recordSmallWrite(AccountId account, long elapsedNanos) {
    if (elapsedNanos > DELAYED_WRITE.toNanos()) {
      lastDelayed = Optional.of(new DelayedWrite(account, nanoTime.getAsLong()));
    }
  }

  Duration pauseAfterLargeWrite(AccountId account, long elapsedNanos) {
    long recently = nanoTime.getAsLong() - ActivityTracker.ACTIVE_FOR.toNanos();
    return lastDelayed
        .filter(write -> !write.account().equals(account) && write.endNanos() - recently > 0)
        .map(write -> Duration.ofNanos(Math.min(PAUSE_FACTOR * elapsedNanos, MAX_PAUSE.toNanos())))
        .orElse(Duration.ZERO);
  }
}
