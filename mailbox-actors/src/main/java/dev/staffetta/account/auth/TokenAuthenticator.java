package dev.staffetta.account.auth;

import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.auth.Authenticator.LoginAttempt;
import dev.staffetta.account.oidc.AccountLinks;
import dev.staffetta.account.oidc.InvalidTokenException;
import dev.staffetta.account.oidc.OidcClient;
import dev.staffetta.account.oidc.ProviderRegistry;
import dev.staffetta.account.oidc.ProviderSelector;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.model.OidcSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts.AuthenticatedSession;
import dev.staffetta.sasl.BearerCredentials;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits sessions by OAuth access tokens, under the same limits as passwords. Thread-safe. */
public final class TokenAuthenticator {
  private static final Logger log = LoggerFactory.getLogger(TokenAuthenticator.class);

  /** Stands for the user name in the log, where the client sent none. */
  private static final String NO_USER = "(token)";

  /** Tokens often last five minutes, which is too short for a connection. */
  private static final Duration MIN_CONNECTION_LIFETIME = Duration.ofHours(1);

  private final Authenticator authenticator;
  private final CredentialStore credentialStore;
  private final ProviderRegistry providers;
  private final ProviderSelector selector;
  private final OidcClient client;
  private final Clock clock;

  private record Verified(OidcSettings provider, OidcClient.Bearer bearer) {}

  public TokenAuthenticator(
      Authenticator authenticator,
      CredentialStore credentialStore,
      ProviderRegistry providers,
      OidcClient client,
      Clock clock) {
    this.credentialStore = credentialStore;
    this.authenticator = authenticator;
    this.providers = providers;
    this.selector = new ProviderSelector(providers);
    this.client = client;
    this.clock = clock;
  }

  /** See {@link Accounts#authenticateByToken}. */
  CompletionStage<AuthenticatedSession> authenticate(
      MailProtocol protocol,
      BearerCredentials credentials,
      InetAddress from,
      Consumer<LogoutReason> endSession) {
    if (credentials.token().isEmpty()) {
      return CompletableFuture.failedStage(
          new Refusal(Refusal.Code.NOPERM, "no access token was sent"));
    }
    LoginAttempt attempt = authenticator.loginAttempt(credentials.user().orElse(NO_USER), from);
    return authenticator.attempt(
        attempt,
        () ->
            verify(attempt, credentials)
                .thenCompose(verified -> admit(protocol, attempt, verified, endSession))
                .exceptionally(
                    failure -> {
                      InvalidTokenException invalid =
                          InvalidTokenException.in(failure).orElseThrow(() -> Refusal.of(failure));
                      if (!providers.isOffered()) {
                        // Some HTTP clients try a token first. Without a provider there is no token
                        // to guess, so this is not counted.
                        throw new Refusal(
                            Refusal.Code.NOPERM, "log in with your address and password");
                      }
                      log.info(
                          "access token from {} refused: {}",
                          from.getHostAddress(),
                          invalid.getMessage());
                      throw authenticator.recordFailure(attempt);
                    }));
  }

  private CompletionStage<Verified> verify(LoginAttempt attempt, BearerCredentials credentials) {
    if (credentials.user().isPresent() && attempt.account().isEmpty()) {
      return CompletableFuture.failedStage(
          new InvalidTokenException("the user name is not an address"));
    }
    return selector
        .select(attempt.account(), credentials.token())
        .thenCompose(
            verifier ->
                client
                    .verify(verifier, credentials.token())
                    .thenCompose(
                        bearer -> {
                          if (attempt
                              .account()
                              .filter(named -> !named.equals(bearer.account()))
                              .isPresent()) {
                            throw new InvalidTokenException(
                                "it is for "
                                    + bearer.account()
                                    + ", not for "
                                    + attempt.account().get());
                          }
                          return selector
                              .requireAuthority(verifier, bearer.account())
                              .thenApply(domainProvider -> new Verified(domainProvider, bearer));
                        }));
  }

  /** Looks the account up again after a concurrent revocation. */
  private CompletionStage<AuthenticatedSession> admit(
      MailProtocol protocol,
      LoginAttempt attempt,
      Verified verified,
      Consumer<LogoutReason> endSession) {
    long startNanos = System.nanoTime();
    AccountId named = verified.bearer().account();
    return authenticator
        .locateVouched(named, verified.bearer().name(), verified.provider().createsAccounts())
        .thenApply(
            found ->
                found.orElseThrow(() -> new InvalidTokenException("there is no account " + named)))
        .thenCompose(
            account ->
                authorityOf(account, protocol, verified)
                    .thenApply(
                        authority ->
                            authenticator.admit(
                                account,
                                attempt.client(),
                                CredentialTags.accessToken(),
                                authority,
                                startNanos,
                                endSession)))
        .thenCompose(
            admitted ->
                admitted
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> admit(protocol, attempt, verified, endSession)));
  }

  private CompletionStage<Authority> authorityOf(
      AccountId account, MailProtocol protocol, Verified verified) {
    return credentialStore
        .find(account)
        .thenApply(
            found ->
                found.orElseThrow(
                    () -> new InvalidTokenException("there is no account " + account)))
        .thenApply(credentials -> credentials.authorityOf(account, Authority.ACCESS_TOKEN))
        .thenApply(
            authority -> authority.until(clock.instant().plus(lifetime(protocol, verified))));
  }

  /** HTTP sends the token with each request, so there a login must not outlive it. */
  private Duration lifetime(MailProtocol protocol, Verified verified) {
    Duration recheck = verified.provider().recheckInterval();
    Duration remaining =
        verified
            .bearer()
            .expires()
            .map(time -> Duration.between(clock.instant(), time))
            .orElse(recheck);
    Duration maxLifetime =
        protocol == MailProtocol.JMAP && verified.bearer().isOpaque()
            ? recheck
            : AccountLinks.UNCHECKED_LIFETIME;
    Duration minLifetime = protocol == MailProtocol.JMAP ? Duration.ZERO : MIN_CONNECTION_LIFETIME;
    return Collections.min(List.of(maxLifetime, Collections.max(List.of(minLifetime, remaining))));
  }
}
