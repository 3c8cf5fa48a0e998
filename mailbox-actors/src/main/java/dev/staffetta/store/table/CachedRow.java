package dev.staffetta.store.table;

import static dev.staffetta.store.table.SingleRow.KEY;

import dev.staffetta.store.Store;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** This node's cache of a small table of one row, which belongs to the cluster. Thread-safe. */
public final class CachedRow<T> {

  private static final Duration REFRESH_AFTER = Duration.ofSeconds(3);
  private static final Duration MAX_AGE = Duration.ofSeconds(5);

  /** How long mail waits for the leader before an outdated value is used. */
  private static final Duration LEADER_TIMEOUT = Duration.ofMillis(500);

  private final Store store;
  private final Tables tables;
  private final Table<SingleRow, T> table;
  private final T initial;

  /** The newest value seen. Guarded by this, as are the fields below. */
  private Optional<T> known = Optional.empty();

  private long knownAsOfNanos;
  private CompletionStage<T> refresh;
  private long refreshStartedNanos = System.nanoTime() - REFRESH_AFTER.toNanos();

  /**
   * @param initial the value until one is stored
   */
  public CachedRow(Store store, Table<SingleRow, T> table, T initial) {
    this.store = store;
    this.tables = new Tables(store);
    this.table = table;
    this.initial = initial;
    this.refresh = CompletableFuture.completedStage(initial);
  }

  /**
   * The value as it was at most five seconds ago or, while partition 0 has no leader, the last one
   * known. Fails only if this node has never read it and reaches no replica.
   */
  public synchronized CompletionStage<T> cached() {
    return recent(REFRESH_AFTER, MAX_AGE).map(CompletableFuture::completedStage).orElse(refresh);
  }

  /** The value, if it is younger than {@code maxAge}. Refreshes it in the background. */
  public synchronized Optional<T> recent(Duration refreshAfter, Duration maxAge) {
    long now = System.nanoTime();
    if (now - refreshStartedNanos >= refreshAfter.toNanos()) {
      refreshStartedNanos = now;
      refresh = currentOrLastKnown();
    }
    return now - knownAsOfNanos < maxAge.toNanos() ? known : Optional.empty();
  }

  /** The value with all acknowledged changes. */
  public CompletionStage<T> current() {
    long asOf = System.nanoTime();
    return tables.find(table, KEY).thenApply(found -> remember(found.orElse(initial), asOf));
  }

  /** As {@link #current}, but does not wait long for a leader if an earlier value is known. */
  public CompletionStage<T> currentOrLastKnown() {
    CompletionStage<T> current = current();
    return current
        .toCompletableFuture()
        .copy()
        .orTimeout(LEADER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(late -> lastKnown())
        .exceptionallyCompose(unknown -> current);
  }

  /** Changes the value atomically. */
  public CompletionStage<Void> change(UnaryOperator<T> change) {
    return Tables.retry(() -> tables.read(table, KEY).thenCompose(row -> write(row, change)));
  }

  /** Prefers the replica, because the cache of an idle node may be old. */
  private synchronized CompletionStage<T> lastKnown() {
    if (store.hasVotingReplica(0)) {
      T remembered = known.orElse(initial);
      return tables.findInSurvivor(table, KEY).thenApply(found -> found.orElse(remembered));
    }
    return known.isPresent()
        ? CompletableFuture.completedStage(known.get())
        : tables
            .findInSurvivor(table, KEY)
            .thenApply(
                found -> remember(found.orElse(initial), System.nanoTime() - MAX_AGE.toNanos()));
  }

  private CompletionStage<Void> write(Row<SingleRow, T> read, UnaryOperator<T> change) {
    T after = change.apply(read.value().orElse(initial));
    return tables
        .transaction()
        .replace(read, after)
        .commit()
        .thenRun(() -> remember(after, System.nanoTime()));
  }

  private synchronized T remember(T value, long asOfNanos) {
    if (known.isEmpty() || asOfNanos - knownAsOfNanos > 0) {
      known = Optional.of(value);
      knownAsOfNanos = asOfNanos;
    }
    return value;
  }
}
