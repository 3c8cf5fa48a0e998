package dev.staffetta.store.replica;

import dev.staffetta.store.api.RecentRead;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shares the read barriers of a replica among readers that need no barrier of their own. A
 * partition replaces its cache whenever its replica or its leader changes. Thread-safe.
 */
final class BarrierCache {
  /**
   * The age at which a barrier is renewed: early enough that a busy replica always has a recent
   * one.
   */
  private static final long RENEW_AFTER_NANOS = RecentRead.MAX_AGE.toNanos() / 2;

  private final Supplier<CompletionStage<Void>> barrier;
  private final boolean isLeader;
  private final LongSupplier nanoTime;

  /** When the last successful barrier was requested. Guarded by this, as is the next field. */
  private OptionalLong lastPassedNanos = OptionalLong.empty();

  private CompletableFuture<Void> pendingBarrier = CompletableFuture.completedFuture(null);

  /**
   * Creates an empty cache.
   *
   * @param isLeader whether the replica is the leader for as long as this cache is used
   */
  BarrierCache(Supplier<CompletionStage<Void>> barrier, boolean isLeader, LongSupplier nanoTime) {
    this.barrier = barrier;
    this.isLeader = isLeader;
    this.nanoTime = nanoTime;
  }

  /** On a leader, passes once any barrier of its term has passed; on a follower, a full barrier. */
  CompletionStage<Void> oncePerTerm() {
    if (!isLeader) {
      return barrier.get();
    }
    return passed().isPresent() ? CompletableFuture.completedStage(null) : renew();
  }

  /**
   * When the last successful barrier was requested, if that was within {@link RecentRead#MAX_AGE}.
   * Never waits, because a follower's barrier completes only with the next heartbeat.
   */
  OptionalLong recent() {
    if (!isYoungerThan(passed(), RENEW_AFTER_NANOS)) {
      var unused = renew();
    }
    OptionalLong last = passed();
    return isYoungerThan(last, RecentRead.MAX_AGE.toNanos()) ? last : OptionalLong.empty();
  }

  private boolean isYoungerThan(OptionalLong time, long nanos) {
    return time.isPresent() && nanoTime.getAsLong() - time.getAsLong() < nanos;
  }

  private synchronized OptionalLong passed() {
    return lastPassedNanos;
  }

  private CompletionStage<Void> renew() {
    CompletableFuture<Void> renewal = new CompletableFuture<>();
    synchronized (this) {
      if (!pendingBarrier.isDone()) {
        return pendingBarrier.copy();
      }
      pendingBarrier = renewal;
    }
    // Outside the lock, because Raft's threads take it to complete a barrier.
    long requestedNanos = nanoTime.getAsLong();
    barrier
        .get()
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                synchronized (this) {
                  lastPassedNanos = OptionalLong.of(requestedNanos);
                }
                renewal.complete(null);
              } else {
                renewal.completeExceptionally(failure);
              }
            });
    return renewal.copy();
  }
}
