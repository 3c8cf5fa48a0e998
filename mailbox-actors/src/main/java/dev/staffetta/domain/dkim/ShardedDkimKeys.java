package dev.staffetta.domain.dkim;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.dkim.DkimAlgorithm;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainDkimKey;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DkimKeys;
import dev.staffetta.sharding.EntitySharding;
import java.security.KeyPair;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Manages the DKIM keys stored in the domain entities. */
public final class ShardedDkimKeys {
  private static final int MAX_SELECTOR_LENGTH = 63;

  private final DomainRequests domains;
  private final Clock clock;
  private final InitialDkimKeys initialKeys;

  public ShardedDkimKeys(EntitySharding shards, Clock clock) {
    this.domains = new DomainRequests(shards);
    this.clock = clock;
    this.initialKeys = new InitialDkimKeys(shards, clock);
  }

  public CompletionStage<DkimKeys.Key> add(
      String domain, Optional<String> requestedSelector, DkimAlgorithm algorithm) {
    ContentId operation = ContentId.random();
    return InitialDkimKeys.generate(
            () ->
                generateKey(
                    selector(
                        requestedSelector.orElseGet(
                            () -> datedSelector(algorithm.keyType(), clock))),
                    algorithm))
        .thenCompose(
            key ->
                domains
                    .<Boolean>ask(
                        AccountAddressValidator.domain(domain),
                        replyTo -> new DomainCommand.AddDkimKey(operation, key, replyTo))
                    .thenCompose(added -> list(domain))
                    .thenApply(keys -> find(keys, key.selector())));
  }

  private static DkimKeys.Key find(List<DkimKeys.Key> keys, String selector) {
    return keys.stream()
        .filter(key -> key.selector().equals(selector))
        .findFirst()
        .orElseThrow(() -> new Refusal(Refusal.Code.NONEXISTENT, "the key was removed meanwhile"));
  }

  static String datedSelector(String prefix, Clock clock) {
    LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
    return prefix + DateTimeFormatter.BASIC_ISO_DATE.format(today);
  }

  static DomainDkimKey generateKey(String selector, DkimAlgorithm algorithm) {
    KeyPair pair = algorithm.generate();
    return new DomainDkimKey(
        selector,
        algorithm,
        false,
        Base64.getEncoder().encodeToString(pair.getPrivate().getEncoded()),
        algorithm.dnsRecord(pair.getPublic()));
  }

  /** RFC 6376 3.1: a selector is a name in DNS. */
  private static String selector(String selector) {
    String lower = selector.toLowerCase(Locale.ROOT);
    if (lower.length() > MAX_SELECTOR_LENGTH || !AccountAddressValidator.isDomain(lower)) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "'%s' is not a valid selector: use letters, digits and hyphens, such as mail2026"
              .formatted(selector));
    }
    return lower;
  }

  public CompletionStage<List<DkimKeys.Key>> list(String domain) {
    return list(domain, true);
  }

  /**
   * The keys of a domain.
   *
   * @param generates whether a new domain's first key is generated if it has not been yet
   */
  public CompletionStage<List<DkimKeys.Key>> list(String domain, boolean generates) {
    return CompletableFuture.completedStage(domain)
        .thenApply(AccountAddressValidator::domain)
        .thenCompose(
            name ->
                initialKeys
                    .stored(name)
                    .thenCompose(
                        stored ->
                            generates
                                ? initialKeys.complete(name, stored)
                                : CompletableFuture.completedStage(stored))
                    .thenApply(
                        all ->
                            all.keys().stream().map(key -> withoutPrivateKey(name, key)).toList()));
  }

  private static DkimKeys.Key withoutPrivateKey(String domain, DomainDkimKey key) {
    return new DkimKeys.Key(domain, key.selector(), key.algorithm(), key.isActive(), key.record());
  }

  public CompletionStage<Void> activate(String domain, String selector) {
    return CompletableFuture.completedStage(domain)
        .thenApply(AccountAddressValidator::domain)
        .thenCompose(
            name ->
                domains.<Boolean>ask(
                    name,
                    replyTo ->
                        new DomainCommand.ActivateDkimKey(
                            selector.toLowerCase(Locale.ROOT), replyTo)))
        .thenAccept(changed -> {});
  }

  public CompletionStage<Void> remove(String domain, String selector) {
    ContentId operation = ContentId.random();
    return CompletableFuture.completedStage(domain)
        .thenApply(AccountAddressValidator::domain)
        .thenCompose(
            name ->
                domains.<Boolean>ask(
                    name,
                    replyTo ->
                        new DomainCommand.RemoveDkimKey(
                            operation, selector.toLowerCase(Locale.ROOT), replyTo)))
        .thenAccept(
            existed -> {
              if (!existed) {
                throw new Refusal(
                    Refusal.Code.NONEXISTENT,
                    "%s has no key with the selector %s".formatted(domain, selector));
              }
            });
  }
}
