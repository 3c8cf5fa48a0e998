package dev.staffetta.domain.recipient;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.DomainSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The settings that domains have recently sent with their answers to address lookups. An entry
 * outlives the lease of {@link AccountLookupCache}, so a resolved recipient's settings are here.
 * Thread-safe.
 */
public final class DomainSettingsCache {
  private static final Duration MAX_AGE = Duration.ofSeconds(5);
  private static final int MAX_ENTRIES = 20_000;

  private record Entry(DomainSettings settings, long askedNanos) {}

  private final Cache<String, Entry> entries =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).expireAfterWrite(MAX_AGE).build();
  private final LongSupplier nanoTime;

  DomainSettingsCache(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public Optional<DomainSettings> find(String domain) {
    return Optional.ofNullable(entries.getIfPresent(domain))
        .filter(entry -> nanoTime.getAsLong() - entry.askedNanos() < MAX_AGE.toNanos())
        .map(Entry::settings);
  }

  /**
   * Keeps an answer, unless a later question has been answered already.
   *
   * @param askedNanos before the question was sent
   */
  void put(String domain, DomainSettings settings, long askedNanos) {
    entries
        .asMap()
        .merge(
            domain,
            new Entry(settings, askedNanos),
            (old, entry) -> entry.askedNanos() - old.askedNanos() >= 0 ? entry : old);
  }
}
