package dev.staffetta.domain.recipient;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.model.AccountId;
import dev.staffetta.store.api.RecentRead;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Caches account lookups on this node, so that a busy node queries a domain once per {@link #LEASE}
 * instead of twice per message.
 *
 * <p>No stale result is returned. An entry is valid while its domain reports the same version; that
 * report holds for one lease from the time of the request; and removing an account or giving it its
 * first Sieve script is not acknowledged until the last lease has expired. Unknown addresses are
 * never cached, so a new account receives mail at once. Thread-safe.
 */
public final class AccountLookupCache {
  /** How long a domain's word holds; as long does the removal of an account take. */
  public static final Duration LEASE = RecentRead.MAX_AGE;

  private static final int MAX_ENTRIES = 50_000;

  /** The last word of a domain. */
  private record DomainLease(long version, long askedNanos) {
    private DomainLease newer(DomainLease other) {
      boolean isNewer =
          other.version == version ? other.askedNanos - askedNanos > 0 : other.version > version;
      return isNewer ? other : this;
    }
  }

  private final Cache<String, DomainLease> words =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).build();

  /** What a domain said of an account, and in which version. */
  private record CachedAccount(AddressResolution.Account account, long version) {}

  private final Cache<String, CachedAccount> accounts =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).build();

  /** Domains that were none of ours, in which version. */
  private final Cache<String, Long> elsewhere =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).build();

  private final LongSupplier nanoTime;

  AccountLookupCache(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** By when no node knows any more what an account was before. */
  public static CompletionStage<Void> awaitLeaseExpiry() {
    return CompletableFuture.runAsync(
        () -> {},
        CompletableFuture.delayedExecutor(LEASE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
  }

  /** Now, for {@link #renewLease}. */
  long now() {
    return nanoTime.getAsLong();
  }

  /** What is sure to be so still of an account; empty: its domain has to be asked. */
  Optional<AddressResolution.Account> find(AccountId account) {
    return Optional.ofNullable(accounts.getIfPresent(account.address()))
        .filter(said -> isLast(account.domain(), said.version()))
        .map(CachedAccount::account);
  }

  /**
   * Whether a domain said a moment ago that it is none of ours. It may be by now: good enough for
   * the rest of a message whose client heard so, and for nothing new.
   */
  boolean isRemoteDomain(String domain) {
    return Optional.ofNullable(elsewhere.getIfPresent(domain))
        .filter(version -> isLast(domain, version))
        .isPresent();
  }

  /** Whether this is the version of the domain's last word, and that still holds. */
  private boolean isLast(String domain, long version) {
    return Optional.ofNullable(words.getIfPresent(domain))
        .filter(word -> word.version() == version)
        .filter(word -> now() - word.askedNanos() < LEASE.toNanos())
        .isPresent();
  }

  /**
   * The domain said that it has this version.
   *
   * @param askedNanos before the question was sent
   */
  void renewLease(String domain, long version, long askedNanos) {
    words.asMap().merge(domain, new DomainLease(version, askedNanos), DomainLease::newer);
  }

  /** In this version a domain is none of ours. */
  void addRemoteDomain(String domain, long version) {
    elsewhere.put(domain, version);
  }

  /** So it is in this version of its domain. */
  void add(AddressResolution.Account account, long version) {
    accounts.put(account.account().address(), new CachedAccount(account, version));
  }
}
