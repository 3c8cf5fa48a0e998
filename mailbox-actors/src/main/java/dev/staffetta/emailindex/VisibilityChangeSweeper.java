package dev.staffetta.emailindex;

import dev.staffetta.async.Stages;
import dev.staffetta.jmap.mail.index.IndexKeys;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mailbox.VisibilityChangeLog;
import dev.staffetta.mailbox.VisibilityChangeLog.ExpiredEntry;
import dev.staffetta.model.AccountId;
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
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes expired records of removed messages, and the thread entries and index records of messages
 * that are no longer in any mailbox. Each node sweeps the partitions it leads.
 */
final class VisibilityChangeSweeper {
  private static final Logger log = LoggerFactory.getLogger(VisibilityChangeSweeper.class);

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
  private final Function<AccountId, CompletionStage<?>> purgeIndex;

  VisibilityChangeSweeper(
      Store store, Clock clock, Function<AccountId, CompletionStage<?>> purgeIndex) {
    this.store = store;
    this.clock = clock;
    this.purgeIndex = purgeIndex;
  }

  /** Sweeps periodically until the actor system terminates. */
  static void start(
      ActorSystem<?> system,
      Store store,
      Clock clock,
      Function<AccountId, CompletionStage<?>> purgeIndex) {
    VisibilityChangeSweeper sweeper = new VisibilityChangeSweeper(store, clock, purgeIndex);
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
                step.outdatedIndexes().isEmpty()
                    ? CompletableFuture.completedStage(step)
                    : Stages.each(step.outdatedIndexes(), this::tryToPurge)
                        .thenCompose(
                            done -> store.read(partition, reader -> next(reader, maxMailboxes))))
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
   * @param outdatedIndexes the accounts whose index still has a removed message; its entry is kept
   */
  private record Step(WriteBatch.Builder batch, int mailboxesLeft, Set<String> outdatedIndexes) {}

  /** After a failure, the account's entries stay for a later sweep. */
  private CompletionStage<?> tryToPurge(String account) {
    return purgeIndex
        .apply(AccountId.ofKey(account))
        .exceptionally(
            failure -> {
              log.info(
                  "Cannot purge the email index of {}, will retry: {}",
                  account,
                  Stages.cause(failure).toString());
              return null;
            });
  }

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
    Set<String> outdatedIndexes = new HashSet<>();
    for (ExpiredEntry entry : expired.entries()) {
      if (hasOutdatedIndex(reader, entry)) {
        outdatedIndexes.add(entry.account());
        continue;
      }
      batch.delete(entry.key());
      if (!isReferenced(reader, entry)) {
        batch.delete(StoreKeys.thread(entry.account(), entry.content()));
      }
    }
    if (expired.rest().isPresent()) {
      return new Step(
          batch.put(CURSOR_KEY, expired.rest().get().from()),
          expired.mailboxesLeft(),
          outdatedIndexes);
    }
    return new Step(cursor.isPresent() ? batch.delete(CURSOR_KEY) : batch, 0, outdatedIndexes);
  }

  private static boolean isReferenced(ReplicaReader reader, ExpiredEntry entry) {
    try (KeyValueScan scan =
        reader.scan(KeyRange.beginningWith(StoreKeys.references(entry.content())))) {
      return scan.hasNext();
    }
  }

  private static boolean hasOutdatedIndex(ReplicaReader reader, ExpiredEntry entry) {
    String mailboxes = ShardedMailboxes.TYPE.name() + "|" + entry.account() + "/";
    return reader
            .get(
                PersistentEmailMetadataStore.storeKey(
                    entry.account(), IndexKeys.email(entry.content())))
            .isPresent()
        && reader.firstKey(StoreKeys.references(entry.content(), mailboxes)).isEmpty();
  }
}
