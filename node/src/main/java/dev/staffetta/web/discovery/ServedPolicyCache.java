package dev.staffetta.web.discovery;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches the MTA-STS policy, since anybody may request it and computing it queries every node. The
 * last policy is served while a new one cannot be computed, as during a failover. Thread-safe.
 */
final class ServedPolicyCache {
  static final Duration TTL = Duration.ofMinutes(1);
  static final Duration FAILURE_TTL = Duration.ofSeconds(2);

  private final Supplier<CompletionStage<String>> policyLoader;
  private final LongSupplier nanoTime;

  /**
   * The latest policy lookup. This field and {@code lookupNanos} are guarded by this object's lock.
   */
  private Optional<CompletableFuture<String>> lookup = Optional.empty();

  private long lookupNanos;

  private volatile Optional<String> lastPolicy = Optional.empty();

  ServedPolicyCache(Supplier<CompletionStage<String>> policyLoader, LongSupplier nanoTime) {
    this.policyLoader = policyLoader;
    this.nanoTime = nanoTime;
  }

  /** Returns the cached policy. Fails only if this node has never had one. */
  synchronized CompletionStage<String> policy() {
    long now = nanoTime.getAsLong();
    if (lookup.filter(last -> isFresh(last, now)).isEmpty()) {
      lookupNanos = now;
      lookup = Optional.of(policyLoader.get().thenApply(this::remember).toCompletableFuture());
    }
    return lookup
        .orElseThrow()
        .exceptionallyCompose(
            failure ->
                lastPolicy
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> CompletableFuture.failedStage(failure)));
  }

  private boolean isFresh(CompletableFuture<String> last, long now) {
    return now - lookupNanos <= (last.isCompletedExceptionally() ? FAILURE_TTL : TTL).toNanos();
  }

  private String remember(String policy) {
    lastPolicy = Optional.of(policy);
    return policy;
  }
}
