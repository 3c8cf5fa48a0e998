package dev.staffetta.store.erasure;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.CachedRead;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.ReplicaReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * Lets a partition's leader finish the erasures that their commands have not, sweep after them, and
 * find {@link PastRemovals}. Thread-safe.
 */
public final class ErasureJob {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration PAST_REMOVALS_INTERVAL = Duration.ofMillis(500);

  /** Until then a task is left to the command that has stored it. */
  private static final Duration TAKEOVER_DELAY = Duration.ofSeconds(30);

  /** A sweep reads whole indexes, so it waits this long for more owners. */
  private static final Duration SWEEP_DELAY = Duration.ofDays(1);

  /** Work that was in flight during a purge has ended after this time. */
  private static final Duration MIN_AGE_FOR_SWEEP = Duration.ofHours(1);

  private static final int OWNERS_PER_PAGE = 1000;
  private static final int MAX_SWEEP_ATTEMPTS = 3;

  private final Store store;
  private final Erasures erasures;
  private final BooleanSupplier isUpgraded;
  private final PastRemovals pastRemovals;
  private final CachedRead<Oldest> oldest;
  private final List<OrphanSweep> orphanSweeps = new CopyOnWriteArrayList<>();

  /** The earliest purge among a partition's tasks in each stage. */
  private record Oldest(Optional<Instant> pending, Optional<Instant> unswept) {}

  /**
   * Creates the job.
   *
   * @param isUpgraded whether {@code Feature.ERASURE} is open
   */
  public ErasureJob(
      Store store, Erasures erasures, PastRemovals.Owners owners, BooleanSupplier isUpgraded) {
    this.isUpgraded = isUpgraded;
    this.store = store;
    this.erasures = erasures;
    this.pastRemovals = new PastRemovals(store, owners);
    this.oldest = new CachedRead<>(store, ErasureJob::readOldest);
  }

  /** Runs until the timer ends. */
  public void start(JobTimer timer) {
    new LeaderJob(Job.ERASURE, Level.INFO, store, pastRemovals::advance)
        .start(
            timer,
            PAST_REMOVALS_INTERVAL,
            partition -> isUpgraded.getAsBoolean() && pastRemovals.mayHaveWork(partition));
    new LeaderJob(Job.ERASURE, Level.INFO, store, this::runDue)
        .start(timer, INTERVAL, partition -> !oldest.isKnownTo(partition, this::hasNothingDue));
  }

  /**
   * The time of the earliest purge whose keys are not all deleted yet; empty if there is none. It
   * is {@link Instant#EPOCH} while past removals may have left keys. Needs a local replica.
   */
  public CompletionStage<Optional<Instant>> oldestPending(int partition) {
    return store.barrier(partition).thenCompose(passed -> store.read(partition, this::oldestOfAll));
  }

  /**
   * Finishes and sweeps a partition's erasures without the usual delays. What cannot be finished
   * yet stays in {@link #oldestPending}. Call it on the partition's leader.
   */
  public CompletionStage<Void> runNow(int partition) {
    if (!isUpgraded.getAsBoolean() || store.isPaused(Job.ERASURE)) {
      return Stages.done();
    }
    return Stages.repeat(
            true, more -> pastRemovals.advance(partition).thenApply(ErasureJob::emptyUnless))
        .thenCompose(found -> finishPurgedBefore(partition, Instant.MAX))
        .thenCompose(finished -> sweepPurgedBefore(partition, Instant.MAX));
  }

  public void addOrphanSweep(OrphanSweep sweep) {
    orphanSweeps.add(sweep);
  }

  /** Runs the {@link OrphanSweep}s on a partition that this node leads. */
  CompletionStage<Void> sweepOrphans(int partition) {
    return store.isPaused(Job.ERASURE)
        ? CompletableFuture.failedStage(
            new Refusal(Refusal.Code.UNAVAILABLE, "the job " + Job.ERASURE + " is paused"))
        : Stages.each(orphanSweeps, sweep -> sweep.run(partition));
  }

  private static Optional<Boolean> emptyUnless(boolean hasMore) {
    return hasMore ? Optional.of(true) : Optional.empty();
  }

  private CompletionStage<Void> runDue(int partition) {
    return oldest
        .get(partition)
        .thenCompose(
            times ->
                hasNothingDue(times)
                    ? Stages.done()
                    : finishPurgedBefore(partition, ago(TAKEOVER_DELAY))
                        .thenCompose(finished -> sweepIfDue(partition, times)));
  }

  private boolean hasNothingDue(Oldest times) {
    return !isOlder(times.pending(), TAKEOVER_DELAY) && !isOlder(times.unswept(), SWEEP_DELAY);
  }

  private CompletionStage<Void> sweepIfDue(int partition, Oldest times) {
    return isOlder(times.unswept(), SWEEP_DELAY)
        ? sweepPurgedBefore(partition, ago(MIN_AGE_FOR_SWEEP))
        : Stages.done();
  }

  private CompletionStage<Void> finishPurgedBefore(int partition, Instant end) {
    return forEachPage(
        partition,
        ErasureKeys.ALL_PENDING,
        end,
        tasks -> Stages.mapInBatches(tasks, this::tryFinish));
  }

  private CompletionStage<Void> tryFinish(Pair task) {
    return erasures.tryFinish(ErasureKeys.ownerOf(task.key()));
  }

  private CompletionStage<Void> sweepPurgedBefore(int partition, Instant end) {
    return CompareAndSet.retry(
        MAX_SWEEP_ATTEMPTS,
        () ->
            forEachPage(
                partition,
                ErasureKeys.ALL_UNSWEPT,
                end,
                owners -> new ErasureSweep(store, owners).run()));
  }

  /** Runs a step on the tasks of a range that were purged before a time, while this node leads. */
  private CompletionStage<Void> forEachPage(
      int partition, KeyRange range, Instant end, Function<List<Pair>, CompletionStage<?>> step) {
    return Stages.repeat(
        range,
        rest ->
            store
                .read(partition, replica -> firstPurgedBefore(replica, rest, end))
                .thenCompose(
                    page ->
                        page.isEmpty() || !store.leads(partition)
                            ? completedStage(Optional.empty())
                            : step.apply(page).thenApply(done -> restAfter(page, rest))));
  }

  private static Optional<KeyRange> restAfter(List<Pair> page, KeyRange range) {
    return Optional.of(range.after(Iterables.getLast(page).key()));
  }

  private static List<Pair> firstPurgedBefore(ReplicaReader replica, KeyRange range, Instant end) {
    try (KeyValueScan scan = replica.scan(range)) {
      return Streams.stream(scan)
          .map(pair -> new Pair(pair.key(), pair.value()))
          .filter(task -> ErasureKeys.purgedAt(task.value()).isBefore(end))
          .limit(OWNERS_PER_PAGE)
          .toList();
    }
  }

  private Optional<Instant> oldestOfAll(ReplicaReader replica) {
    if (!PastRemovals.isComplete(replica.get(PastRemovals.PROGRESS))) {
      return Optional.of(Instant.EPOCH);
    }
    Oldest times = readOldest(replica);
    return Stream.concat(times.pending().stream(), times.unswept().stream())
        .min(Comparator.naturalOrder());
  }

  /** In the order in which a task moves, so that none is missed. */
  private static Oldest readOldest(ReplicaReader replica) {
    return new Oldest(
        earliest(replica, ErasureKeys.ALL_PENDING), earliest(replica, ErasureKeys.ALL_UNSWEPT));
  }

  private static Optional<Instant> earliest(ReplicaReader replica, KeyRange range) {
    try (KeyValueScan scan = replica.scan(range)) {
      return Streams.stream(scan)
          .map(task -> ErasureKeys.purgedAt(task.value()))
          .min(Comparator.naturalOrder());
    }
  }

  private boolean isOlder(Optional<Instant> time, Duration age) {
    return time.filter(ago(age)::isAfter).isPresent();
  }

  /** By the later clock, because erasing a purged owner early does no harm. */
  private Instant ago(Duration age) {
    return store.clock().latest().instant().minus(age);
  }
}
