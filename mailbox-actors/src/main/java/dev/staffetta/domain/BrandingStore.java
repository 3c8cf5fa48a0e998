package dev.staffetta.domain;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import dev.staffetta.model.Branding;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The branding of each domain. Name and colour are domain settings. Those travel with every address
 * lookup, so the logo has a key of its own, and only its digest is a setting. Thread-safe.
 */
public final class BrandingStore {
  private static final int MAX_CACHED_LOGOS = 200;

  private final Store store;
  private final DomainSettingsStore settings;
  private final RollingUpgradeGate upgradeGate;
  private final Cache<String, String> logosByDigest =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED_LOGOS).build();

  public BrandingStore(Store store, DomainSettingsStore settings, RollingUpgradeGate upgradeGate) {
    this.store = store;
    this.settings = settings;
    this.upgradeGate = upgradeGate;
  }

  /** The logo in a backup of the domain's partition; empty text if there is none. */
  public static String savedLogo(ReplicaReader records, String domain) {
    return decode(records.get(key(domain)));
  }

  /** At most five seconds old. An alias domain has its target's, and an unknown domain none. */
  public CompletionStage<Branding> cached(String domain) {
    return settings
        .cached(domain)
        .thenApply(own -> own.get(DomainSettings.ALIAS_OF).orElse(domain))
        .thenCompose(owner -> settings.cached(owner).thenCompose(found -> read(owner, found)));
  }

  public CompletionStage<Branding> current(String domain) {
    return settings.current(domain).thenCompose(found -> read(domain, found));
  }

  /** Replaces name, colour and logo. Nothing changes if one of them is invalid. */
  public CompletionStage<Boolean> set(String domain, Branding branding) {
    Map<String, String> changes =
        Map.of(
            DomainSettings.BRAND_NAME.name(),
            branding.name(),
            DomainSettings.BRAND_COLOR.name(),
            branding.color(),
            DomainSettings.BRAND_LOGO.name(),
            digest(branding.logo()));
    return settings
        .current(domain)
        .thenApply(before -> before.with(changes))
        .thenCompose(valid -> writeLogo(domain, branding.logo()))
        .thenCompose(written -> settings.change(domain, changes));
  }

  /** Stores a logo, or deletes it for empty text. It shows once its digest is set. */
  public CompletionStage<Void> writeLogo(String domain, String logo) {
    WriteBatch.Builder batch = WriteBatch.builder();
    if (logo.isEmpty()) {
      batch.markFreesSpace().delete(key(domain));
    } else {
      Branding.requireLogo(logo);
      batch.put(key(domain), logo.getBytes(StandardCharsets.US_ASCII));
    }
    return upgradeGate.orRefuse(
        Feature.BRANDING, () -> store.writeAtLeader(store.partitionOf(domain), batch.build()));
  }

  private CompletionStage<Branding> read(String domain, DomainSettings found) {
    return found
        .get(DomainSettings.BRAND_LOGO)
        .map(digest -> readLogo(domain, digest))
        .orElseGet(() -> CompletableFuture.completedStage(""))
        .thenApply(
            logo ->
                new Branding(
                    found.get(DomainSettings.BRAND_NAME).orElse(""),
                    found.get(DomainSettings.BRAND_COLOR).orElse(""),
                    logo));
  }

  private CompletionStage<String> readLogo(String domain, String digest) {
    String cached = logosByDigest.getIfPresent(digest);
    if (cached != null) {
      return CompletableFuture.completedStage(cached);
    }
    int partition = store.partitionOf(domain);
    return store
        .outages()
        .read(
            partition,
            () ->
                store
                    .getAtLeader(partition, List.of(key(domain)))
                    .thenApply(values -> values.get(0)),
            () -> store.outages().getFromSurvivor(partition, key(domain)))
        .thenApply(
            stored -> {
              String logo = decode(stored);
              logosByDigest.put(digest(logo), logo);
              return logo;
            });
  }

  private static String decode(Optional<byte[]> stored) {
    return stored.map(bytes -> new String(bytes, StandardCharsets.US_ASCII)).orElse("");
  }

  private static String digest(String logo) {
    return logo.isEmpty() ? "" : Hashing.sha256().hashUnencodedChars(logo).toString();
  }

  private static byte[] key(String domain) {
    return KeyFamily.DOMAIN_LOGO.key().text(domain).build();
  }
}
