package dev.staffetta.fulltext;

import dev.staffetta.mailbox.ReplicaMailboxReader;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.volume.ReplicaView;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Visits this node's replicas in turn and indexes the messages of accounts whose users search. Runs
 * on one thread of its own, which may block. When the disk fills up, the index files are deleted
 * first.
 */
final class IndexingScheduler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(IndexingScheduler.class);
  private static final long INTERVAL_SECONDS = 30;
  private static final long CLOSE_TIMEOUT_SECONDS = 5;

  /** Without so much room, in bytes, nothing more is written down. */
  private static final long MIN_FREE_BYTES = 1L << 28;

  /** A replica that is away for so many rounds will hardly come back. */
  private static final int MAX_ABSENT_ROUNDS = 120;

  private static final int MAX_SKIPPED_ROUNDS = 32;

  private final Store store;
  private final ReplicaMailboxReader mailboxes;
  private final IndexBlockStore files;
  private final MessageIndexer maker;
  private final Map<Integer, PartitionIndexUpdater> surveys = new HashMap<>();

  /** How far each replica was at the last survey, and of how many accounts. */
  private final Map<Integer, LastScan> seen = new HashMap<>();

  /** How many rounds ago each replica was here. */
  private final Map<Integer, Integer> absences = new HashMap<>();

  /** Whether a round is to begin soon, in which all is seen that was asked for until then. */
  private final AtomicBoolean isAskedFor = new AtomicBoolean();

  private record LastScan(long appliedIndex, Set<AccountId> accounts) {}

  /** With what something went wrong is left alone for a while, longer each time. */
  private final Map<Integer, Backoff> setbacks = new HashMap<>();

  /**
   * What went wrong with a partition.
   *
   * @param rounds that were left out after the last time, at most
   * @param left of these
   */
  private record Backoff(int rounds, int left) {
    static final Backoff NONE = new Backoff(0, 0);

    Backoff again() {
      int next = Math.min(MAX_SKIPPED_ROUNDS, Math.max(1, 2 * rounds));
      return new Backoff(next, next);
    }
  }

  /** A replica is before or after a split that the round did not expect. The next round fits. */
  private static final class SplitMeanwhileException extends RuntimeException {}

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread rounds = new Thread(task, "mail-texts");
            rounds.setDaemon(true);
            return rounds;
          });

  IndexingScheduler(
      Store store, ReplicaMailboxReader mailboxes, IndexBlockStore files, MessageIndexer maker) {
    this.mailboxes = mailboxes;
    this.store = store;
    this.files = files;
    this.maker = maker;
  }

  void start() {
    var unused = thread.scheduleWithFixedDelay(this::round, 1, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  /** Something is to be written down that was not before. For any thread. */
  void wakeUp() {
    if (!isAskedFor.compareAndSet(false, true)) {
      return;
    }
    try {
      thread.execute(
          () -> {
            isAskedFor.set(false);
            round();
          });
    } catch (RejectedExecutionException e) {
      log.debug("The node is stopping", e);
    }
  }

  private void round() {
    PartitionLayout layout = store.layout();
    try {
      for (int family = 0; family < layout.initial(); family++) {
        visitFamily(layout, family);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Files are deleted only when every partition that shares their directory is accounted for. */
  private void visitFamily(PartitionLayout layout, int family) throws InterruptedException {
    int[] members =
        IntStream.iterate(family, p -> p < layout.count(), p -> p + layout.initial()).toArray();
    boolean areFilesLost = files.pollFilesLost(family);
    Map<Integer, Set<AccountId>> wanted = new HashMap<>();
    for (int partition : members) {
      try {
        if (areFilesLost) {
          // What was in them is among all mails only, and a bad disk will lose it again.
          postpone(partition);
        }
        visit(partition, layout.epochOf(partition), accounts -> wanted.put(partition, accounts));
      } catch (SplitMeanwhileException e) {
        forget(partition);
      } catch (RuntimeException e) {
        if (thread.isShutdown()) {
          return;
        }
        postpone(partition);
        files.errorLogger().report("Indexing of partition " + partition + " is postponed", e);
      }
    }
    try {
      if (wanted.size() == members.length) {
        files.keepOnly(
            family, wanted.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
      }
    } catch (UncheckedIOException e) {
      files.errorLogger().report("Unused index files cannot be deleted", e);
    }
  }

  /**
   * Indexes what is new in a replica.
   *
   * @param wanted is told whose files are to stay, if that is known
   */
  private void visit(int partition, int epoch, Consumer<Set<AccountId>> wanted)
      throws InterruptedException {
    boolean isHere = store.hasReplica(partition);
    absences.merge(partition, isHere ? 0 : 1, (before, now) -> isHere ? 0 : before + now);
    boolean isFull = store.diskState() != DiskState.ROOMY;
    if (isFull || !isHere) {
      forget(partition);
      if (isFull || absences.get(partition) > MAX_ABSENT_ROUNDS) {
        wanted.accept(Set.of());
      }
      return;
    }
    long applied = store.status().get(partition).appliedIndex();
    Set<AccountId> accounts =
        Optional.ofNullable(seen.get(partition))
            .filter(before -> before.appliedIndex() == applied)
            .map(LastScan::accounts)
            .orElseGet(() -> accounts(store.reader(partition)));
    requireEpoch(partition, epoch);
    wanted.accept(accounts);
    LastScan now = new LastScan(applied, accounts);
    if (now.equals(seen.get(partition)) || !hasRoom() || isLeftOut(partition)) {
      return;
    }
    surveys
        .computeIfAbsent(
            partition,
            unmet ->
                new PartitionIndexUpdater(
                    store.reader(partition),
                    account -> contents(account, partition),
                    files,
                    maker,
                    this::hasRoom))
        .update(accounts, Instant.now());
    setbacks.remove(partition);
    seen.put(partition, now);
  }

  /** An account that moves while it is read would seem to have lost all its mail. */
  private List<ContentId> contents(AccountId account, int partition) {
    PartitionLayout layout = store.layout();
    if (layout.partitionOf(account.key()) != partition) {
      throw new SplitMeanwhileException();
    }
    List<ContentId> contents = mailboxes.contents(account);
    requireEpoch(partition, layout.epochOf(partition));
    return contents;
  }

  private void requireEpoch(int partition, int epoch) {
    try (ReplicaView view = store.view(partition)) {
      if (view.epoch() != epoch) {
        throw new SplitMeanwhileException();
      }
    }
  }

  private void forget(int partition) {
    surveys.remove(partition);
    seen.remove(partition);
  }

  private void postpone(int partition) {
    forget(partition);
    setbacks.merge(partition, Backoff.NONE.again(), (before, first) -> before.again());
  }

  private boolean isLeftOut(int partition) {
    Backoff setback = setbacks.getOrDefault(partition, Backoff.NONE);
    if (setback.left() == 0) {
      return false;
    }
    setbacks.put(partition, new Backoff(setback.rounds(), setback.left() - 1));
    return true;
  }

  private boolean hasRoom() {
    return store.diskState() == DiskState.ROOMY && store.availableBytes() >= MIN_FREE_BYTES;
  }

  private static Set<AccountId> accounts(ReplicaReader replica) {
    Set<AccountId> accounts = new HashSet<>();
    try (KeyValueScan scan =
        replica.scan(StoreKeys.accountsWithNote(AccountDataTypes.SEARCH.name()))) {
      scan.forEachRemaining(
          pair -> accounts.add(AccountId.ofKey(StoreKeys.accountWithNote(pair.key()))));
    }
    return accounts;
  }

  /**
   * Stops what is under way where it can be stopped. What is left is one look at a slow disk: a
   * replica is closed behind whoever reads it, and of a block that is half written there is a file
   * by another name, which the next one takes away.
   */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        log.warn(
            "The search index is still waiting for the disk; unfinished files will be rebuilt");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
