package dev.staffetta.store.erasure;

import dev.staffetta.store.Store;
import dev.staffetta.store.fileerasure.PendingErasures;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tells the erasure of files which removals of domains and accounts have not finished. */
public record ErasureBacklog(Store store, ErasureJob job) implements PendingErasures {
  /** With more tasks than this, the oldest counts as unknown. */
  private static final int MAX_TASKS = 10_000;

  /** Omits the sweep, which concerns only its own partition, and which {@link #finishNow} runs. */
  @Override
  public CompletionStage<Optional<Instant>> oldestPending(int partition) {
    return store
        .getAtLeader(partition, List.of(PastRemovals.PROGRESS))
        .thenCompose(
            progress ->
                store
                    .scanAtLeader(partition, ErasureKeys.ALL_PENDING, MAX_TASKS)
                    .thenApply(tasks -> oldest(PastRemovals.isComplete(progress.get(0)), tasks)));
  }

  @Override
  public CompletionStage<Optional<Instant>> finishNow(int partition) {
    return job.runNow(partition)
        .thenCompose(done -> job.sweepOrphans(partition))
        .thenCompose(swept -> job.oldestPending(partition));
  }

  private static Optional<Instant> oldest(boolean hasFoundPastRemovals, List<Pair> tasks) {
    if (!hasFoundPastRemovals || tasks.size() == MAX_TASKS) {
      return Optional.of(Instant.EPOCH);
    }
    return tasks.stream()
        .map(task -> ErasureKeys.purgedAt(task.value()))
        .min(Comparator.naturalOrder());
  }
}
