package dev.staffetta.relay.route;

import dev.staffetta.config.RelayTlsSettings;
import dev.staffetta.relay.tlsrpt.TlsResultCollector;
import dev.staffetta.relay.tlsrpt.TlsResultType;
import dev.staffetta.relay.tlsrpt.TlsSessionFailure;
import dev.staffetta.smtp.client.TlsPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * Looks up and caches the MTA-STS policies of domains (RFC 8461). A policy stays in memory for its
 * stated lifetime even if DNS or the web server stops responding, so that an attacker cannot remove
 * it that way. After a restart, the next contact with a domain is like the very first.
 */
final class MtaStsPolicyCache {
  private static final Logger LOG = LoggerFactory.getLogger(MtaStsPolicyCache.class);

  /** RFC 8461 3.1. */
  private static final Pattern RECORD =
      Pattern.compile("v=STSv1\\s*;(?:.*;)?\\s*id\\s*=\\s*([A-Za-z0-9]{1,32})\\s*(?:;.*)?");

  /** A policy in use is fetched again so often, so that it does not end while it is needed. */
  private static final Duration RENEWED_AFTER = Duration.ofDays(1);

  /** Of all policies, for each that there may be. */
  private static final int BYTES_EACH = 1024;

  /** What is kept of a domain besides its name and policy. */
  private static final int OBJECT_OVERHEAD_BYTES = 300;

  private final RelayTlsSettings.MtaSts settings;
  private final CachingDnsClient dns;
  private final MtaStsPolicyFetcher fetcher;
  private final LongSupplier nanoTime;
  private final TlsResultCollector results;
  private final BoundedCache<Name, CachedPolicy> kept;
  private final Map<Name, CompletableFuture<Optional<MtaStsPolicy>>> underWay =
      new ConcurrentHashMap<>();

  /**
   * What is known of a domain.
   *
   * @param policy until {@code untilNanos}; empty: none could be fetched yet
   * @param id of the policy, or of the one that could not be fetched
   * @param nextNanos not fetched again before, unless there is another id
   */
  private record CachedPolicy(
      Optional<MtaStsPolicy> policy, long untilNanos, String id, long nextNanos) {}

  /** Which counts nothing. */
  MtaStsPolicyCache(
      RelayTlsSettings.MtaSts settings,
      CachingDnsClient dns,
      MtaStsPolicyFetcher fetcher,
      LongSupplier nanoTime) {
    this(settings, dns, fetcher, nanoTime, TlsResultCollector.none());
  }

  /**
   * @param results of policies that cannot be had: each attempt to fetch one counts once
   */
  MtaStsPolicyCache(
      RelayTlsSettings.MtaSts settings,
      CachingDnsClient dns,
      MtaStsPolicyFetcher fetcher,
      LongSupplier nanoTime,
      TlsResultCollector results) {
    this.results = results;
    this.settings = settings;
    this.dns = dns;
    this.fetcher = fetcher;
    this.nanoTime = nanoTime;
    this.kept =
        new BoundedCache<>(
            settings.cacheSize(),
            Math.max(MtaStsPolicy.MAX_BYTES, (long) settings.cacheSize() * BYTES_EACH));
  }

  /** The policy of a domain; empty: none, as far as can be known. Never fails. */
  CompletionStage<Optional<MtaStsPolicy>> find(Name domain) {
    Optional<Name> owner = DnsNames.below("_mta-sts", domain);
    if (!settings.enabled() || owner.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return dns.query(owner.get(), Type.TXT).thenCompose(answer -> find(domain, id(answer)));
  }

  private CompletionStage<Optional<MtaStsPolicy>> find(Name domain, Optional<String> id) {
    Optional<CachedPolicy> known = kept.find(domain);
    Optional<MtaStsPolicy> policy = known.flatMap(this::valid);
    if (id.isEmpty()) {
      return CompletableFuture.completedStage(policy);
    }
    boolean isSame = known.isPresent() && known.get().id().equals(id.get());
    if (isSame && known.get().nextNanos() - nanoTime.getAsLong() > 0) {
      return CompletableFuture.completedStage(policy);
    }
    CompletionStage<Optional<MtaStsPolicy>> fetched = fetch(domain, id.get());
    return isSame && policy.isPresent() ? CompletableFuture.completedStage(policy) : fetched;
  }

  private Optional<MtaStsPolicy> valid(CachedPolicy known) {
    return known.policy().filter(policy -> known.untilNanos() - nanoTime.getAsLong() > 0);
  }

  /** The id in the one record there may be. */
  private static Optional<String> id(DnsAnswer answer) {
    if (!(answer instanceof DnsAnswer.Found found)) {
      return Optional.empty();
    }
    List<String> records =
        found.as(TXTRecord.class).stream()
            .map(MtaStsPolicyCache::text)
            .filter(text -> text.matches("v=STSv1\\s*;.*"))
            .toList();
    if (records.size() != 1) {
      return Optional.empty();
    }
    Matcher matcher = RECORD.matcher(records.get(0));
    return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  private static String text(TXTRecord record) {
    StringBuilder text = new StringBuilder();
    for (Object part : record.getStrings()) {
      text.append(part);
    }
    return text.toString();
  }

  private CompletionStage<Optional<MtaStsPolicy>> fetch(Name domain, String id) {
    CompletableFuture<Optional<MtaStsPolicy>> mine = new CompletableFuture<>();
    CompletableFuture<Optional<MtaStsPolicy>> others = underWay.putIfAbsent(domain, mine);
    if (others != null) {
      return others;
    }
    CompletableFuture.completedStage(domain)
        .thenCompose(fetcher::fetch)
        .whenComplete(
            (text, failure) -> {
              Optional<MtaStsPolicy> policy =
                  failure == null ? MtaStsPolicy.parse(text) : Optional.empty();
              Optional<MtaStsPolicy> result =
                  policy.isPresent()
                      ? keep(domain, id, policy.get())
                      : keepFailure(domain, id, failure == null ? "invalid policy" : why(failure));
              if (policy.isEmpty()) {
                count(domain, Optional.ofNullable(failure));
              }
              underWay.remove(domain, mine);
              mine.complete(result);
            });
    return mine;
  }

  /** RFC 8460 4.3.2.2. */
  private void count(Name domain, Optional<Throwable> failure) {
    TlsResultType type =
        failure.map(MtaStsPolicyCache::type).orElse(TlsResultType.STS_POLICY_INVALID);
    results.failed(
        new TlsPolicy(DnsNames.text(domain), TlsPolicy.Type.STS, List.of(), List.of()),
        new TlsSessionFailure(type, "", failure.map(MtaStsPolicyCache::why).orElse("")));
  }

  private static TlsResultType type(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException) {
        return TlsResultType.STS_WEBPKI_INVALID;
      }
    }
    return TlsResultType.STS_POLICY_FETCH_ERROR;
  }

  private Optional<MtaStsPolicy> keep(Name domain, String id, MtaStsPolicy policy) {
    long now = nanoTime.getAsLong();
    long renewed = Math.min(RENEWED_AFTER.toNanos(), policy.maxAge().toNanos() / 2);
    put(
        domain,
        new CachedPolicy(Optional.of(policy), now + policy.maxAge().toNanos(), id, now + renewed));
    return Optional.of(policy);
  }

  private Optional<MtaStsPolicy> keepFailure(Name domain, String id, String why) {
    long now = nanoTime.getAsLong();
    Optional<CachedPolicy> before = kept.find(domain);
    Optional<MtaStsPolicy> policy = before.flatMap(this::valid);
    LOG.warn(
        "the MTA-STS policy of {} cannot be fetched: {}; {}",
        DnsNames.text(domain),
        why,
        policy.isPresent() ? "using the cached policy" : "delivering without a policy");
    put(
        domain,
        new CachedPolicy(
            policy,
            before.map(CachedPolicy::untilNanos).orElse(now),
            id,
            now + settings.retryAfter().toNanos()));
    return policy;
  }

  private void put(Name domain, CachedPolicy what) {
    kept.put(
        domain,
        what,
        OBJECT_OVERHEAD_BYTES + domain.length() + what.policy().map(MtaStsPolicy::bytes).orElse(0));
  }

  private static String why(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getClass().getSimpleName() + " " + cause.getMessage();
  }
}
