package dev.staffetta.domain;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.dkim.DkimSigner;
import dev.staffetta.dkim.DkimSigningKey;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.sharding.EntitySharding;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link DkimSigningService} using the keys in the domain entities. Each node caches a domain's
 * keys briefly, so a change takes effect everywhere once the cache entries expire.
 */
public final class ShardedDkimSigningService implements DkimSigningService {
  private static final Logger LOG = LoggerFactory.getLogger(ShardedDkimSigningService.class);

  private static final Duration CACHE_TTL = Duration.ofSeconds(30);

  /** Senders choose the domains, so there may be many. */
  private static final int MAX_CACHED = 10_000;

  private final EntitySharding shards;
  private final Clock clock;
  private final Materializer materializer;
  private final Map<String, CachedKeys> known = new ConcurrentHashMap<>();

  private record CachedKeys(List<DkimSigningKey> keys, Instant until) {}

  public ShardedDkimSigningService(EntitySharding shards, Clock clock, Materializer materializer) {
    this.shards = shards;
    this.clock = clock;
    this.materializer = materializer;
  }

  @Override
  public CompletionStage<Optional<ByteString>> sign(
      String fromDomain, Source<ByteString, NotUsed> message) {
    return keys(fromDomain.toLowerCase(Locale.ROOT))
        .thenCompose(
            keys ->
                keys.isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : DkimSigner.sign(keys, clock.instant(), message, materializer));
  }

  private CompletionStage<List<DkimSigningKey>> keys(String domain) {
    if (!AccountAddressValidator.isDomain(domain)) {
      return CompletableFuture.completedStage(List.of());
    }
    CachedKeys remembered = known.get(domain);
    if (remembered != null && clock.instant().isBefore(remembered.until())) {
      return CompletableFuture.completedStage(remembered.keys());
    }
    return shards
        .ask(shards.entity(ShardedDirectory.DOMAINS, domain), DomainCommand.ListDkimKeys::new)
        .thenApply(all -> signing(domain, all))
        .exceptionally(ShardedDkimSigningService::noneIfNoDomain)
        .thenApply(keys -> remember(domain, keys));
  }

  private List<DkimSigningKey> remember(String domain, List<DkimSigningKey> keys) {
    if (known.size() >= MAX_CACHED) {
      known.clear();
    }
    known.put(domain, new CachedKeys(keys, clock.instant().plus(CACHE_TTL)));
    return keys;
  }

  private static List<DkimSigningKey> noneIfNoDomain(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Refusal refusal && refusal.code() == Refusal.Code.NONEXISTENT) {
      return List.of();
    }
    throw cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
  }

  private static List<DkimSigningKey> signing(String domain, DomainDkimKeys all) {
    List<DkimSigningKey> keys = new ArrayList<>();
    for (DomainDkimKey key : all.keys()) {
      if (key.isActive()) {
        try {
          byte[] pkcs8 = Base64.getDecoder().decode(key.privateKey());
          keys.add(
              new DkimSigningKey(
                  domain, key.selector(), key.algorithm(), key.algorithm().privateKey(pkcs8)));
        } catch (GeneralSecurityException e) {
          LOG.error("cannot read DKIM key {} of {}; nothing is signed with it", key, domain, e);
        }
      }
    }
    return List.copyOf(keys);
  }
}
