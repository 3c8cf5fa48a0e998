package dev.staffetta.admin.access;

import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.admin.endpoint.Tenancy;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates tokens that are never wider or longer-lived than the caller who asks for them. */
final class TokenIssuer {
  /** Maximum number of tokens per domain, and of cluster-wide tokens. */
  static final int MAX_PER_SCOPE = 100;

  /**
   * Maximum length of a chain of tokens that issue each other; each link costs a lookup per
   * request.
   */
  private static final int MAX_GENERATIONS = 4;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final AccessControl access;

  /**
   * A validated request for a token.
   *
   * @param domains empty for the caller's own scope
   * @param expires empty to expire when the caller's access does
   */
  record Order(
      String name,
      List<String> domains,
      boolean isReadOnly,
      Optional<Instant> expires,
      boolean isScim) {}

  /** A new token, and the only copy of its text. */
  record Issued(StoredToken token, String text) {
    @Override
    public String toString() {
      return "Issued[" + token.id() + "]";
    }
  }

  TokenIssuer(AccessControl access) {
    this.access = access;
  }

  /** Creates and stores a token. The caller must not be read-only. */
  CompletionStage<Issued> issue(Caller caller, Order order) {
    Optional<Instant> expires = order.expires().or(caller::expires);
    if (caller.expires().isPresent() && expires.orElseThrow().isAfter(caller.expires().get())) {
      throw new Refusal(
          Refusal.Code.NOPERM,
          "a token cannot outlive your own access, which ends at " + caller.expires().get());
    }
    String secret = RandomSecret.token();
    return scope(caller, order.domains())
        .thenCombine(
            generation(caller),
            (scope, generation) ->
                new StoredToken(
                    HexFormat.of().toHexDigits(RANDOM.nextLong()),
                    order.name(),
                    StoredToken.digestOf(secret, order.isScim()),
                    scope,
                    order.isReadOnly(),
                    access.clock.millis(),
                    expires.map(Instant::toEpochMilli),
                    StoredToken.Issuer.of(caller),
                    generation,
                    Optional.of(order.isScim())))
        .thenCompose(this::store)
        .thenApply(
            token -> new Issued(token, AccessControl.TOKEN_PREFIX + token.id() + "_" + secret));
  }

  private CompletionStage<List<Tenancy>> scope(Caller caller, List<String> domains) {
    if (caller.isOperator()) {
      return Stages.map(domains, access.tenancies::findOrBegin);
    }
    return CompletableFuture.completedStage(
        domains.isEmpty()
            ? caller.tenancies()
            : domains.stream().map(domain -> caller.tenancy(domain).orElseThrow()).toList());
  }

  private CompletionStage<Integer> generation(Caller caller) {
    if (caller.kind() != Caller.Kind.TOKEN) {
      return CompletableFuture.completedStage(1);
    }
    return access
        .tokens
        .find(caller.id())
        .thenApply(
            parent ->
                parent
                    .map(token -> token.generation() + 1)
                    .filter(next -> next <= MAX_GENERATIONS)
                    .orElseThrow(
                        () ->
                            new Refusal(
                                Refusal.Code.LIMIT,
                                "a chain of tokens that issue each other has at most "
                                    + MAX_GENERATIONS)));
  }

  private CompletionStage<StoredToken> store(StoredToken token) {
    return Stages.map(AccessTables.scopesOf(token), scope -> makeRoom(scope, token.name()))
        .thenCompose(ok -> access.tokens.add(token))
        .thenApply(
            isAdded -> {
              if (!isAdded) {
                throw new Refusal(
                    Refusal.Code.ALREADYEXISTS,
                    "a token named " + token.name() + " exists already in this scope");
              }
              return token;
            });
  }

  /**
   * Deletes expired tokens when their name or their slot is needed; until then they stay listed.
   */
  private CompletionStage<List<Boolean>> makeRoom(String scope, String name) {
    Instant now = access.clock.instant();
    return access
        .tokens
        .list(scope, "", "", MAX_PER_SCOPE)
        .thenCompose(
            existing -> {
              boolean isFull = existing.size() >= MAX_PER_SCOPE;
              List<StoredToken> obsolete =
                  existing.stream()
                      .filter(old -> old.hasExpired(now) && (isFull || old.name().equals(name)))
                      .toList();
              if (isFull && obsolete.isEmpty()) {
                throw new Refusal(
                    Refusal.Code.LIMIT,
                    "a domain, or the cluster, has at most "
                        + MAX_PER_SCOPE
                        + " tokens; revoke one");
              }
              return Stages.map(obsolete, access.tokens::remove);
            });
  }
}
