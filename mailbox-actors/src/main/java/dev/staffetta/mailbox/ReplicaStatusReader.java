package dev.staffetta.mailbox;

import com.google.common.base.Suppliers;
import dev.staffetta.async.Stages;
import dev.staffetta.journal.ReplicaRecovery;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.journal.StoreJournal;
import dev.staffetta.memory.BudgetedCache;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the counters of mailboxes on their partition's leader, without starting or messaging their
 * actors (decision 0267). A state is used only if it has the last event in the replica.
 * Thread-safe.
 */
public final class ReplicaStatusReader {
  private static final Logger log = LoggerFactory.getLogger(ReplicaStatusReader.class);

  /** The cached counters take at most the memory budget divided by this. */
  private static final int BUDGET_DIVISOR = 16;

  private static final int BYTES_PER_ENTRY = 384;

  /** After a rollback, which raises the epoch, a sequence number may belong to another history. */
  private record Cached(long epoch, long sequenceNumber, MailboxStatus status) {}

  private final Store store;
  private final RunningMailboxes running;
  private final Function<AccountId, CompletionStage<Map<Long, Long>>> uidValidityReader;
  private final ReplicaRecovery recovery;

  /** The counters of mailboxes without an actor, so that each sync does not replay their events. */
  private final BudgetedCache<MailboxId, Cached> cache =
      new BudgetedCache<>(
          MemoryBudget.node(),
          MemoryUse.ACCOUNTS,
          MemoryBudget.node().limitInBytes() / BUDGET_DIVISOR);

  /**
   * Creates the reader.
   *
   * @param uidValidityReader gives an account's UIDVALIDITYs by mailbox number; none if unknown
   */
  public ReplicaStatusReader(
      ActorSystem<?> system,
      Store store,
      RunningMailboxes running,
      Function<AccountId, CompletionStage<Map<Long, Long>>> uidValidityReader) {
    this.store = store;
    this.running = running;
    this.uidValidityReader = uidValidityReader;
    this.recovery = new ReplicaRecovery(system);
  }

  /**
   * Reads an account's mailboxes, and omits those that only their entity can answer for.
   *
   * @param partition whose read barrier the caller has passed
   * @return the counters by mailbox number
   */
  CompletionStage<Map<Long, MailboxStatus>> read(
      int partition, AccountId account, List<Long> numbers) {
    Batch batch = new Batch(partition, account);
    Map<Long, MailboxStatus> found = new ConcurrentHashMap<>();
    return Stages.mapInBatches(
            numbers,
            number ->
                batch
                    .read(new MailboxId(account, number))
                    .thenAccept(status -> status.ifPresent(known -> found.put(number, known))))
        .thenApply(done -> batch.isStillValid() ? found : Map.of());
  }

  /** The reads of one request. */
  private final class Batch {
    private final int partition;
    private final AccountId account;
    private final long epoch;
    private final Supplier<CompletionStage<Map<Long, Long>>> uidValidities;

    Batch(int partition, AccountId account) {
      this.partition = partition;
      this.account = account;
      this.epoch = store.recoveryEpoch(account.key());
      this.uidValidities = Suppliers.memoize(() -> uidValidityReader.apply(account));
    }

    CompletionStage<Optional<MailboxStatus>> read(MailboxId id) {
      return StoreJournal.highestSequenceNumber(store, partition, StoredMailbox.persistenceId(id))
          .thenCompose(lastEvent -> lastEvent == 0 ? ofUnwritten(id) : ofWritten(id, lastEvent))
          .exceptionally(
              failure -> {
                log.debug("Cannot read {} from the replica; its entity is asked", id, failure);
                return Optional.empty();
              });
    }

    /** Whether no split or rollback has replaced the account's records during the reads. */
    boolean isStillValid() {
      return store.partitionOf(account.key()) == partition
          && store.recoveryEpoch(account.key()) == epoch;
    }

    /** A mailbox without events is empty, if its account has it. */
    private CompletionStage<Optional<MailboxStatus>> ofUnwritten(MailboxId id) {
      return uidValidities
          .get()
          .thenApply(
              all ->
                  Optional.ofNullable(all.get(id.number()))
                      .map(MailboxState.absent(id)::opened)
                      .map(empty -> MailboxStatus.of(empty.view(), empty.recentFrom())));
    }

    private CompletionStage<Optional<MailboxStatus>> ofWritten(MailboxId id, long lastEvent) {
      Optional<RunningMailboxes.Published> published = running.find(id);
      if (published.isPresent()) {
        return CompletableFuture.completedStage(
            published
                .filter(last -> last.sequenceNumber() >= lastEvent && isOpen(last.state()))
                .map(last -> MailboxStatus.of(last.state().view(), last.recentFrom())));
      }
      Optional<MailboxStatus> cached =
          cache
              .get(id)
              .filter(known -> known.epoch() == epoch && known.sequenceNumber() == lastEvent)
              .map(Cached::status);
      return cached.isPresent()
          ? CompletableFuture.completedStage(cached)
          : store.read(partition, replica -> recover(replica, id, lastEvent));
    }

    /** A mailbox with an unfinished move is left to its entity, whose start resumes the move. */
    private Optional<MailboxStatus> recover(ReplicaReader replica, MailboxId id, long lastEvent) {
      VersionedState<Object> recovered =
          recovery.recover(
              replica, StoredMailbox.persistenceId(id), MailboxState.absent(id).root());
      MailboxState state =
          recovered.state() instanceof MailboxSnapshot withoutRows
              ? withoutRows.state()
              : (MailboxState) recovered.state();
      if (recovered.sequenceNumber() < lastEvent || !isOpen(state) || !state.moves().isEmpty()) {
        return Optional.empty();
      }
      MailboxStatus status = MailboxStatus.of(state.view(), state.recentFrom());
      cache.put(id, new Cached(epoch, recovered.sequenceNumber(), status), BYTES_PER_ENTRY);
      return Optional.of(status);
    }

    /** Otherwise {@link MailboxExistenceCheck} decides whether the mailbox exists. */
    private boolean isOpen(MailboxState state) {
      return state.stage() == MailboxState.Stage.OPEN && state.epoch() >= epoch;
    }
  }
}
