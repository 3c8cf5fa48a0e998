package dev.staffetta.store.jobs;

import dev.staffetta.store.proto.StoredTask;
import java.time.Duration;
import java.time.Instant;

/**
 * A task whose last attempts did not succeed. The error, node and time are those of the last one
 * that was counted.
 *
 * @param crashes how often a node has died while it ran the task
 */
public record FailingTask(
    TaskId id, int failures, int crashes, String error, String node, Instant time) {
  static final int MAX_ATTEMPTS = 3;

  /** Another node may have finished the task for good, so lower counts do not stay for ever. */
  private static final Duration EXPIRY = Duration.ofDays(1);

  public boolean isSetAside() {
    return attempts() >= MAX_ATTEMPTS;
  }

  int attempts() {
    return Math.max(failures, crashes);
  }

  boolean isExpired(Instant now) {
    return !isSetAside() && time.plus(EXPIRY).isBefore(now);
  }

  /**
   * Takes the higher counts, and not their sums. Saving a count twice then does no harm, and nodes
   * that die together count once.
   */
  FailingTask merge(FailingTask other) {
    FailingTask last = other.attempts() >= attempts() ? other : this;
    return new FailingTask(
        id,
        Math.max(failures, other.failures),
        Math.max(crashes, other.crashes),
        last.error,
        last.node,
        last.time);
  }

  static FailingTask of(StoredTask stored) {
    return new FailingTask(
        new TaskId(stored.getJob(), stored.getName()),
        stored.getFailures(),
        stored.getCrashes(),
        stored.getError(),
        stored.getNode(),
        Instant.ofEpochMilli(stored.getMillis()));
  }

  StoredTask toProto() {
    return StoredTask.newBuilder()
        .setJob(id.job())
        .setName(id.name())
        .setFailures(failures)
        .setCrashes(crashes)
        .setError(error)
        .setNode(node)
        .setMillis(time.toEpochMilli())
        .build();
  }
}
