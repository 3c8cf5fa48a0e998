package dev.staffetta.emailindex;

import dev.staffetta.mailbox.VisibilityChangeLog;
import dev.staffetta.mailbox.VisibilityChangeLog.ExpiredEntry;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.event.Level;

/**
 * Deletes expired records of removed messages, and the thread entries of messages that are no
 * longer in any mailbox. Each node sweeps the partitions it leads.
 */
final class VisibilityChangeSweeper {

  /** Lets a client resynchronize from a state that is a month old. */
  private static final Duration RETENTION = Duration.ofDays(35);

  private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
  private static final int BATCH_SIZE = 1000;

  /** Bounds the reads of one sweep. An entry may be deleted some days late, which is harmless. */
  private static final int MAILBOXES_PER_SWEEP = 1000;

  /**
   * The key, in each partition, that stores where the next sweep begins. Without a value it begins
   * at the start.
   */
  private static final byte[] CURSOR_KEY = KeyFamily.VISIBILITY_SWEEP_CURSOR.key().build();

  private final Store store;
  private final Clock clock;

  VisibilityChangeSweeper(Store store, Clock clock) {
    this.store = store;
    this.clock = clock;
  }

  /** Sweeps periodically until the actor system terminates. */
  static void start(ActorSystem<?> system, Store store, Clock clock) {
    VisibilityChangeSweeper sweeper = new VisibilityChangeSweeper(store, clock);
    new LeaderJob("sweep of old visibility changes", Level.INFO, store, sweeper::sweep)
        .start(JobTimer.of(system), SWEEP_INTERVAL);
  }

  /** Resumes where the last sweep stopped, until the end of the log or its limit of mailboxes. */
  CompletionStage<Void> sweep(int partition) {
    return sweep(partition, MAILBOXES_PER_SWEEP);
  }

  CompletionStage<Void> sweep(int partition, int maxMailboxes) {
    return store
        .read(partition, reader -> next(reader, maxMailboxes))
        .thenCompose(
            step ->
                step.batch().changes() == 0
                    ? CompletableFuture.completedStage(null)
                    : store
                        .write(partition, step.batch().build())
                        .thenCompose(
                            done ->
                                step.mailboxesLeft() == 0
                                    ? CompletableFuture.completedStage(null)
                                    : sweep(partition, step.mailboxesLeft())));
  }

  /**
   * One write of a sweep.
   *
   * @param mailboxesLeft 0 if the sweep ends with this batch
   */
  private record Step(WriteBatch.Builder batch, int mailboxesLeft) {}

  private Step next(ReplicaReader reader, int maxMailboxes) {
    KeyRange all = KeyFamily.VISIBILITY_CHANGE.range();

    Optional<byte[]> cursor = reader.get(CURSOR_KEY);
    VisibilityChangeLog.Expired expired =
        VisibilityChangeLog.before(
            reader,
            new KeyRange(cursor.orElse(all.from()), all.to()),
            clock.instant().minus(RETENTION),
            BATCH_SIZE,
            maxMailboxes);
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    for (ExpiredEntry entry : expired.entries()) {
      batch.delete(entry.key());
      if (!isReferenced(reader, entry)) {
        batch.delete(StoreKeys.thread(entry.account(), entry.content()));
      }
    }
    if (expired.rest().isPresent()) {
      return new Step(batch.put(CURSOR_KEY, expired.rest().get().from()), expired.mailboxesLeft());
    }
    return new Step(cursor.isPresent() ? batch.delete(CURSOR_KEY) : batch, 0);
  }

  private static boolean isReferenced(ReplicaReader reader, ExpiredEntry entry) {
    try (KeyValueScan scan =
        reader.scan(KeyRange.beginningWith(StoreKeys.references(entry.content())))) {
      return scan.hasNext();
    }
  }
}
