package dev.staffetta.store.api;

import java.time.Duration;

/**
 * A value read from the local replica without contacting the leader.
 *
 * @param asOfNanos a {@link System#nanoTime} reading; the value includes every write acknowledged
 *     before then
 */
public record RecentRead<T>(T value, long asOfNanos) {
  /** The maximum staleness of a recent read at the time it begins. */
  public static final Duration MAX_AGE = Duration.ofSeconds(2);
}
