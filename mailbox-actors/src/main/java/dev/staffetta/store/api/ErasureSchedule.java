package dev.staffetta.store.api;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * Divides the time within which purged data must leave all files. The comments give the figures for
 * 30 days.
 */
public record ErasureSchedule(Duration eraseWithin) {
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_START_DELAY = Duration.ofHours(1);

  /** Between two rounds of a partition: 5 days. */
  public Duration roundInterval() {
    return Comparators.max(eraseWithin.dividedBy(6), MIN_INTERVAL);
  }

  /** After a round that left something over: 6 hours. */
  public Duration retryInterval() {
    return Comparators.max(eraseWithin.dividedBy(120), MIN_INTERVAL);
  }

  /** After a node's start, while its caches are cold: 1 hour. */
  public Duration startDelay() {
    return Comparators.min(roundInterval(), MAX_START_DELAY);
  }

  /** Between two rewrites of LevelDB or of the search index: 15 days. */
  public Duration rewriteInterval() {
    return eraseWithin.dividedBy(2);
  }

  /** How long garbage stays in a volume that has little of it: 20 days. */
  public Duration garbageAge() {
    return eraseWithin.multipliedBy(2).dividedBy(3);
  }

  /** How far a replica may fall behind before it stops spreading its work: 27 days. */
  public Duration lateAfter() {
    return eraseWithin.multipliedBy(9).dividedBy(10);
  }
}
