package dev.staffetta.store.fileerasure;

import dev.staffetta.store.Store;
import dev.staffetta.store.keys.DueIndex;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The deleted mail and removed accounts whose retention is over, and that are not yet erased. */
public record OverdueExpiries(Store store) implements PendingErasures {
  @Override
  public CompletionStage<Optional<Instant>> oldestPending(int partition) {
    Instant now = store.clock().earliest().instant();
    return store
        .scanAtLeader(partition, DueIndex.UNDELETE_TASK.before(now), 1)
        .thenApply(
            due -> due.stream().findFirst().map(task -> DueIndex.UNDELETE_TASK.time(task.key())));
  }
}
