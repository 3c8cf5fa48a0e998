package dev.staffetta.store;

import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A small value that is kept under one key of partition 0, and cached on each node. Thread-safe.
 */
public final class ClusterValue<T> {
  private static final int PARTITION = 0;
  private static final int WRITE_ATTEMPTS = 20;
  private static final Duration REFRESH_AFTER = Duration.ofSeconds(3);
  private static final Duration MAX_AGE = Duration.ofSeconds(5);

  /** How long mail waits for the leader before an outdated value is used. */
  private static final Duration LEADER_TIMEOUT = Duration.ofMillis(500);

  private final Store store;
  private final byte[] key;
  private final T initial;
  private final Function<T, byte[]> encoder;
  private final Function<byte[], T> decoder;

  /** The newest value seen. Guarded by this, as are the fields below. */
  private Optional<T> known = Optional.empty();

  private long knownAsOfNanos;
  private CompletionStage<T> refresh;
  private long refreshStartedNanos = System.nanoTime() - REFRESH_AFTER.toNanos();

  /**
   * @param initial the value until one is stored
   */
  public ClusterValue(
      Store store,
      KeyFamily family,
      T initial,
      Function<T, byte[]> encoder,
      Function<byte[], T> decoder) {
    this.store = store;
    this.key = family.key().build();
    this.initial = initial;
    this.encoder = encoder;
    this.decoder = decoder;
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
    return readAtLeader().thenApply(stored -> remember(decode(stored), asOf));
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
    return CompareAndSet.retry(
        WRITE_ATTEMPTS,
        () -> readAtLeader().thenCompose(stored -> write(stored, change.apply(decode(stored)))));
  }

  /** Prefers the replica, because the cache of an idle node may be old. */
  private synchronized CompletionStage<T> lastKnown() {
    if (store.hasReplica(PARTITION)) {
      T remembered = known.orElse(initial);
      return store.read(PARTITION, replica -> replica.get(key).map(decoder).orElse(remembered));
    }
    return known
        .map(CompletableFuture::completedStage)
        .orElseGet(
            () ->
                store
                    .outages()
                    .getFromSurvivor(PARTITION, key)
                    .thenApply(
                        stored -> remember(decode(stored), System.nanoTime() - MAX_AGE.toNanos())));
  }

  private CompletionStage<Optional<byte[]>> readAtLeader() {
    return store.getAtLeader(PARTITION, List.of(key)).thenApply(values -> values.get(0));
  }

  private CompletionStage<Void> write(Optional<byte[]> before, T after) {
    WriteBatch batch =
        WriteBatch.builder().requireUnchanged(key, before).put(key, encoder.apply(after)).build();
    return store.writeAtLeader(PARTITION, batch).thenRun(() -> remember(after, System.nanoTime()));
  }

  private synchronized T remember(T value, long asOfNanos) {
    if (known.isEmpty() || asOfNanos - knownAsOfNanos > 0) {
      known = Optional.of(value);
      knownAsOfNanos = asOfNanos;
    }
    return value;
  }

  private T decode(Optional<byte[]> stored) {
    return stored.map(decoder).orElse(initial);
  }
}
