package dev.staffetta.store.fileerasure;

import dev.staffetta.async.Stages;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The oldest task that a round has to wait for.
 *
 * @param reason what operators are told if the round goes on without it
 */
record OldestTask(Instant due, String reason) {
  static final Comparator<OldestTask> BY_AGE = Comparator.comparing(OldestTask::due);

  /** Never fails: a partition that does not answer may have tasks of any age. */
  static CompletionStage<Optional<OldestTask>> of(
      int partition, CompletionStage<Optional<Instant>> due) {
    return due.thenApply(found -> found.map(OldestTask::overdue))
        .exceptionally(failure -> Optional.of(unknown(partition, failure)));
  }

  private static OldestTask overdue(Instant due) {
    return new OldestTask(due, "a removal or expiry is overdue; see 'staffetta job list'");
  }

  private static OldestTask unknown(int partition, Throwable failure) {
    return new OldestTask(
        Instant.EPOCH,
        "the removals of partition %d are unavailable: %s"
            .formatted(partition, Stages.cause(failure).getMessage()));
  }
}
