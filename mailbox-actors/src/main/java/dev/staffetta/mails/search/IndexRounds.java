package dev.staffetta.mails.search;

import dev.staffetta.ports.AccountId;
import dev.staffetta.store.DiskState;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Visits this node's replicas in turn and indexes the messages of accounts whose users search. Runs
 * on one thread of its own, which may block. When the disk fills up, the index files are deleted
 * first.
 */
final class IndexRounds implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(IndexRounds.class);
  private static final long PAUSE_SECONDS = 30;
  private static final long CLOSE_PATIENCE_SECONDS = 5;

  /** Without so much room, in bytes, nothing more is written down. */
  private static final long LEAST_ROOM = 1L << 28;

  /** A replica that is away for so many rounds will hardly come back. */
  private static final int MOST_ABSENCES = 120;

  private static final int MOST_LEFT_OUT = 32;

  private final Store store;
  private final BlockFiles files;
  private final BlockMaker maker;
  private final Map<Integer, PartitionSurvey> surveys = new HashMap<>();

  /** How far each replica was at the last survey, and of how many accounts. */
  private final Map<Integer, Seen> seen = new HashMap<>();

  /** How many rounds ago each replica was here. */
  private final Map<Integer, Integer> absences = new HashMap<>();

  /** Whether a round is to begin soon, in which all is seen that was asked for until then. */
  private final AtomicBoolean isAskedFor = new AtomicBoolean();

  private record Seen(long appliedIndex, Set<AccountId> accounts) {}

  /** With what something went wrong is left alone for a while, longer each time. */
  private final Map<Integer, Setback> setbacks = new HashMap<>();

  /**
   * What went wrong with a partition.
   *
   * @param rounds that were left out after the last time, at most
   * @param left of these
   */
  private record Setback(int rounds, int left) {
    static final Setback NONE = new Setback(0, 0);

    Setback again() {
      int next = Math.min(MOST_LEFT_OUT, Math.max(1, 2 * rounds));
      return new Setback(next, next);
    }
  }

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread rounds = new Thread(task, "mail-texts");
            rounds.setDaemon(true);
            return rounds;
          });

  IndexRounds(Store store, BlockFiles files, BlockMaker maker) {
    this.store = store;
    this.files = files;
    this.maker = maker;
  }

  void start() {
    var unused = thread.scheduleWithFixedDelay(this::round, 1, PAUSE_SECONDS, TimeUnit.SECONDS);
  }

  /** Something is to be written down that was not before. For any thread. */
  void soon() {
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
    for (int partition = 0; partition < store.partitions(); partition++) {
      try {
        round(partition);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (RuntimeException e) {
        surveys.remove(partition);
        if (thread.isShutdown()) {
          return;
        }
        setbacks.merge(partition, Setback.NONE.again(), (before, first) -> before.again());
        files
            .complaints()
            .say("The mails of partition " + partition + " are written down later", e);
      }
    }
  }

  private void round(int partition) throws InterruptedException {
    boolean isHere = store.hasReplica(partition);
    absences.merge(partition, isHere ? 0 : 1, (before, now) -> isHere ? 0 : before + now);
    boolean isFull = store.diskState() != DiskState.ROOMY;
    if (isFull || !isHere) {
      surveys.remove(partition);
      seen.remove(partition);
      if (isFull || absences.get(partition) > MOST_ABSENCES) {
        files.clear(partition);
      }
      return;
    }
    long applied = store.status().get(partition).appliedIndex();
    Set<AccountId> accounts = accounts(store.reader(partition));
    files.keepOnly(partition, accounts);
    if (files.wasRobbed(partition)) {
      // What was in them is among all mails only, and a bad disk will lose it again.
      surveys.remove(partition);
      seen.remove(partition);
      setbacks.merge(partition, Setback.NONE.again(), (before, first) -> before.again());
    }
    Seen now = new Seen(applied, accounts);
    if (now.equals(seen.get(partition)) || !hasRoom() || isLeftOut(partition)) {
      return;
    }
    boolean isAll =
        surveys
            .computeIfAbsent(
                partition,
                unmet -> new PartitionSurvey(store.reader(partition), files, maker, this::hasRoom))
            .look(accounts, Instant.now());
    setbacks.remove(partition);
    if (isAll) {
      seen.put(partition, now);
    }
  }

  private boolean isLeftOut(int partition) {
    Setback setback = setbacks.getOrDefault(partition, Setback.NONE);
    if (setback.left() == 0) {
      return false;
    }
    setbacks.put(partition, new Setback(setback.rounds(), setback.left() - 1));
    return true;
  }

  private boolean hasRoom() {
    return store.diskState() == DiskState.ROOMY && store.roomBytes() >= LEAST_ROOM;
  }

  private static Set<AccountId> accounts(Reader replica) {
    Set<AccountId> accounts = new HashSet<>();
    try (Scan scan = replica.scan(Keys.accountsWithNote(ReplicaTexts.NOTE))) {
      scan.forEachRemaining(pair -> accounts.add(new AccountId(Keys.accountWithNote(pair.key()))));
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
      if (!thread.awaitTermination(CLOSE_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        log.warn("The index of mails still waits for the disk; what it was writing is made anew");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
