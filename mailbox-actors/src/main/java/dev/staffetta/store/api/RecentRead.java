package dev.staffetta.store.api;

import java.time.Duration;

/**
 * What was read from this node's replica without asking the leader.
 *
 * @param asOfNanos by {@link System#nanoTime}: the value includes all that was acknowledged before
 *     then
 */
public record RecentRead<T>(T value, long asOfNanos) {
  /** The most that such a value lags behind when the read begins. */
  public static final Duration MAX_AGE = Duration.ofSeconds(2);
}
