package dev.staffetta.store.fileerasure;

import java.time.Duration;

/** Spaces the checks of something that may take seconds or days. Not thread-safe. */
final class Backoff {
  private static final long MAX_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

  /** A delay is the time waited so far, divided by this. */
  private static final int DELAY_DIVISOR = 8;

  private long waitingSinceNanos = System.nanoTime();
  private long nextNanos = waitingSinceNanos;

  boolean isDue() {
    return System.nanoTime() - nextNanos >= 0;
  }

  /** Records a check that found nothing to do yet. */
  void postpone() {
    long now = System.nanoTime();
    nextNanos = now + Math.min(MAX_DELAY_NANOS, (now - waitingSinceNanos) / DELAY_DIVISOR);
  }

  void reset() {
    waitingSinceNanos = System.nanoTime();
    nextNanos = waitingSinceNanos;
  }
}
