package dev.staffetta.abuse;

import com.google.common.base.Suppliers;
import dev.staffetta.async.Stages;
import dev.staffetta.config.AbuseMode;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The cluster's default {@link AbuseMode}. A new cluster stores "hold" with its first domain. The
 * data and backups of earlier releases have no mode, which means "warn". Thread-safe.
 */
public final class ClusterAbuseMode {

  private static final Duration CACHE_TIME = Duration.ofSeconds(5);

  private final Store store;
  private final RollingUpgradeGate gate;
  private final Optional<AbuseMode> configured;
  private volatile Supplier<CompletionStage<AbuseMode>> cache = newCache();
  private volatile boolean isInitialized;

  public ClusterAbuseMode(Store store, RollingUpgradeGate gate, Optional<AbuseMode> configured) {
    this.store = store;
    this.gate = gate;
    this.configured = configured;
  }

  public CompletionStage<AbuseMode> current() {
    return configured
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> stored().thenApply(mode -> mode.orElse(AbuseMode.WARN)));
  }

  public CompletionStage<Void> set(AbuseMode mode) {
    if (configured.isPresent()) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.CANNOT,
              "the mode is set by staffetta.accounts.abuse.mode; change or remove that setting"));
    }
    return gate.orRefuse(Feature.SENDER_REPUTATION, () -> write(WriteBatch.builder(), mode));
  }

  /** Turns holding on if the cluster has neither a mode nor a domain yet. */
  public CompletionStage<Void> beforeDomainCreation(DirectoryListing listing) {
    if (isInitialized || !gate.isOpen(Feature.SENDER_REPUTATION)) {
      return Stages.done();
    }
    return stored()
        .thenCompose(mode -> mode.isPresent() ? Stages.done() : initialize(listing))
        .thenRun(() -> isInitialized = true);
  }

  CompletionStage<AbuseMode> cached() {
    return cache.get();
  }

  private CompletionStage<Void> initialize(DirectoryListing listing) {
    return listing
        .domains(DirectoryListing.Query.ALL.withLimit(1))
        .thenApply(page -> page.items().isEmpty() ? AbuseMode.HOLD : AbuseMode.WARN)
        .thenCompose(
            mode -> CompareAndSet.isApplied(write(WriteBatch.builder().requireAbsent(key()), mode)))
        .thenAccept(wasFirst -> {});
  }

  private CompletionStage<Optional<AbuseMode>> stored() {
    return store.getAtLeader(0, List.of(key())).thenApply(values -> decode(values.get(0)));
  }

  private CompletionStage<Void> write(WriteBatch.Builder batch, AbuseMode mode) {
    return store
        .writeAtLeader(
            0, batch.put(key(), mode.toString().getBytes(StandardCharsets.UTF_8)).build())
        .thenRun(() -> cache = newCache());
  }

  private Supplier<CompletionStage<AbuseMode>> newCache() {
    return Suppliers.memoizeWithExpiration(this::currentOrLastKnown, CACHE_TIME);
  }

  private CompletionStage<AbuseMode> currentOrLastKnown() {
    return configured.isPresent()
        ? current()
        : store
            .outages()
            .read(
                0,
                this::current,
                () ->
                    store
                        .outages()
                        .getFromSurvivor(0, key())
                        .thenApply(stored -> decode(stored).orElse(AbuseMode.WARN)));
  }

  private static Optional<AbuseMode> decode(Optional<byte[]> stored) {
    return stored.map(bytes -> AbuseMode.parse(new String(bytes, StandardCharsets.UTF_8)));
  }

  private static byte[] key() {
    return KeyFamily.ABUSE_MODE.key().build();
  }
}
