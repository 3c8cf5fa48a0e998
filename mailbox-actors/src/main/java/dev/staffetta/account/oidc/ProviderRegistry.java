package dev.staffetta.account.oidc;

import com.google.common.primitives.Longs;
import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.OidcSettings;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which domain has which provider. The domain's settings are the truth. An index of the domains
 * that may have one tells every node whether to advertise OAuth, without reading all domains: an
 * entry is written before the settings, and removed once it has been found to be stale.
 * Thread-safe.
 */
public final class ProviderRegistry {
  private static final Logger log = LoggerFactory.getLogger(ProviderRegistry.class);

  private static final int PARTITION = 0;
  private static final KeyRange INDEX = KeyFamily.OIDC_DOMAIN.range();
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /** Until then an entry may belong to a change that is still under way. */
  private static final Duration STALE_AFTER = Duration.ofMinutes(2);

  /** The most entries that are read at once. */
  private static final int MAX_ENTRIES = 16;

  private final Store store;
  private final DomainSettingsStore settings;
  private final RollingUpgradeGate upgrade;
  private final Clock clock;
  private final AtomicBoolean isPolling = new AtomicBoolean();
  private volatile boolean isOffered;

  public ProviderRegistry(
      Store store, DomainSettingsStore settings, RollingUpgradeGate upgrade, Clock clock) {
    this.store = store;
    this.settings = settings;
    this.upgrade = upgrade;
    this.clock = clock;
  }

  /** Follows the index until the system ends. */
  public void start(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO, POLL_INTERVAL, this::poll, system.executionContext());
  }

  /** The same settings, whose changes keep the index complete. */
  public DomainSettingsStore indexedSettings() {
    return new DomainSettingsStore() {
      @Override
      public CompletionStage<DomainSettings> cached(String domain) {
        return settings.cached(domain);
      }

      @Override
      public CompletionStage<DomainSettings> current(String domain) {
        return settings.current(domain);
      }

      @Override
      public CompletionStage<Boolean> change(String domain, Map<String, String> changes) {
        return changes.getOrDefault(DomainSettings.OIDC_ISSUER.name(), "").isBlank()
            ? settings.change(domain, changes)
            : addProvider(domain, changes);
      }
    };
  }

  /** Whether any domain has a provider, as of a few seconds ago. */
  public boolean isOffered() {
    return isOffered;
  }

  /** Costs no round trip if an address of the domain has just been resolved. */
  public CompletionStage<Optional<OidcSettings>> of(String domain) {
    return settings.cached(domain).thenApply(all -> OidcSettings.of(domain, all));
  }

  /** With all acknowledged changes. Repairs the index, should the domain be missing from it. */
  public CompletionStage<Optional<OidcSettings>> current(String domain) {
    return settings
        .current(domain)
        .thenApply(all -> OidcSettings.of(domain, all))
        .thenCompose(
            found ->
                found.isPresent()
                    ? index(domain).thenApply(done -> found)
                    : CompletableFuture.completedStage(found));
  }

  /** The domain's key is made when it is first needed, and never changes. */
  public CompletionStage<DomainCipher> cipher(String domain) {
    return settings
        .cached(domain)
        .thenCompose(
            all ->
                all.get(DomainSettings.OIDC_KEY).isPresent()
                    ? CompletableFuture.completedStage(all)
                    : settings
                        .change(
                            domain, Map.of(DomainSettings.OIDC_KEY.name(), RandomSecret.token()))
                        .thenCompose(changed -> settings.current(domain)))
        .thenApply(all -> new DomainCipher(all.get(DomainSettings.OIDC_KEY).orElseThrow()));
  }

  /** The provider of all domains that have one; empty if there are several, or too many to tell. */
  CompletionStage<Optional<OidcSettings>> only() {
    if (!isOffered) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return store
        .scanAtLeader(PARTITION, INDEX, MAX_ENTRIES + 1)
        .thenCompose(
            entries ->
                entries.size() > MAX_ENTRIES
                    ? CompletableFuture.completedStage(List.<OidcSettings>of())
                    : providersOf(entries, MAX_ENTRIES))
        .thenApply(
            all ->
                all.stream()
                    .findFirst()
                    .filter(first -> all.stream().allMatch(first::verifiesLike)));
  }

  private CompletionStage<Boolean> addProvider(String domain, Map<String, String> changes) {
    return settings
        .current(domain)
        .thenApply(before -> before.with(changes))
        .thenCompose(
            valid ->
                upgrade.isOpen(Feature.OPENID_PROVIDERS)
                    ? index(domain)
                    : CompletableFuture.completedStage(null))
        .thenCompose(indexed -> settings.change(domain, changes))
        .thenApply(
            changed -> {
              isOffered = true;
              return changed;
            });
  }

  private CompletionStage<Void> index(String domain) {
    byte[] key = KeyFamily.OIDC_DOMAIN.key().utf8(AccountAddressValidator.domain(domain)).build();
    return store.writeAtLeader(
        PARTITION, WriteBatch.builder().put(key, Longs.toByteArray(clock.millis())).build());
  }

  private void poll() {
    if (!isPolling.compareAndSet(false, true)) {
      return;
    }
    CompletableFuture.completedStage(store)
        .thenCompose(any -> firstEntries())
        .thenCompose(entries -> providersOf(entries, 1))
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                isOffered = !found.isEmpty();
              } else {
                log.debug(
                    "Cannot read which domains have an OpenID provider: {}", failure.toString());
              }
              isPolling.set(false);
            });
  }

  /** From this node's replica if it has one, so that an idle cluster stays idle. */
  private CompletionStage<List<KeyValueScan.Pair>> firstEntries() {
    if (!store.hasReplica(PARTITION)) {
      return upgrade.orRefuse(
          Feature.OPENID_PROVIDERS, () -> store.scanAtLeader(PARTITION, INDEX, MAX_ENTRIES));
    }
    return store.read(PARTITION, reader -> reader.first(INDEX, MAX_ENTRIES));
  }

  /** The providers of the first entries that have one. */
  private CompletionStage<List<OidcSettings>> providersOf(
      List<KeyValueScan.Pair> entries, int wanted) {
    if (entries.isEmpty() || wanted == 0) {
      return CompletableFuture.completedStage(List.of());
    }
    KeyValueScan.Pair entry = entries.get(0);
    List<KeyValueScan.Pair> rest = entries.subList(1, entries.size());
    return of(new String(entry.key(), 1, entry.key().length - 1, StandardCharsets.UTF_8))
        .thenCompose(
            found ->
                found.isPresent()
                    ? providersOf(rest, wanted - 1)
                        .thenApply(more -> Stream.concat(found.stream(), more.stream()).toList())
                    : removeIfStale(entry).thenCompose(removed -> providersOf(rest, wanted)));
  }

  private CompletionStage<Void> removeIfStale(KeyValueScan.Pair entry) {
    if (clock.millis() - Longs.fromByteArray(entry.value()) < STALE_AFTER.toMillis()) {
      return CompletableFuture.completedStage(null);
    }
    WriteBatch removal =
        WriteBatch.builder()
            .markFreesSpace()
            .requireEquals(entry.key(), entry.value())
            .delete(entry.key())
            .build();
    // It fails if another node was quicker, or the domain has a provider again.
    return store.writeAtLeader(PARTITION, removal).exceptionally(changed -> null);
  }
}
