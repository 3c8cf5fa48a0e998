package dev.staffetta.account.auth;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.CredentialIds;
import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.LoginCommand;
import dev.staffetta.account.LoginCommand.BrowserLoginResult;
import dev.staffetta.account.LoginCommand.CloseBrowserSession;
import dev.staffetta.account.LoginCommand.OpenBrowserSession;
import dev.staffetta.account.LoginState.StoredBrowserSession;
import dev.staffetta.account.auth.Authenticator.LoginAttempt;
import dev.staffetta.account.auth.Authenticator.VerifiedLogin;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts.AuthenticatedSession;
import dev.staffetta.ports.BrowserSessions;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@link BrowserSessions} over the {@link dev.staffetta.account.Account} entities. A token is the
 * account's key plus a random part, of which the account stores only a digest. Any node can
 * therefore find a token's account, and the stored data cannot be used to log in.
 */
public final class ShardedBrowserSessions implements BrowserSessions {
  private static final int MAX_TOKEN_LENGTH = 600;

  private final CredentialStore credentialStore;
  private final Authenticator authenticator;
  private final SessionRevoker sessionRevoker;
  private final Duration sessionLifetime;
  private final Clock clock;

  /**
   * Creates the service.
   *
   * @param sessionLifetime how long a session token is valid
   */
  public ShardedBrowserSessions(
      CredentialStore credentialStore,
      Authenticator authenticator,
      SessionRevoker sessionRevoker,
      Duration sessionLifetime,
      Clock clock) {
    this.credentialStore = credentialStore;
    this.authenticator = authenticator;
    this.sessionRevoker = sessionRevoker;
    this.sessionLifetime = sessionLifetime;
    this.clock = clock;
  }

  @Override
  public CompletionStage<Outcome> logIn(
      String user, String password, String code, InetAddress client) {
    LoginAttempt attempt = authenticator.loginAttempt(user, client);
    String secret = RandomSecret.token();
    return authenticator.attempt(attempt, () -> open(attempt, password, code, secret));
  }

  private CompletionStage<Outcome> open(
      LoginAttempt attempt, String password, String code, String secret) {
    return authenticator
        .identify(attempt, password)
        .thenCompose(login -> open(attempt, login, password, code, secret));
  }

  private CompletionStage<Outcome> open(
      LoginAttempt attempt, VerifiedLogin login, String password, String code, String secret) {
    Instant until = expiryTime(login.lasts());
    return credentialStore
        .openBrowserSession(
            requireOwnPassword(login).account(),
            replyTo ->
                new OpenBrowserSession(
                    login.credentials().passwordHash(),
                    code.strip(),
                    RandomSecret.digest(secret),
                    until,
                    replyTo))
        .thenCompose(
            answer ->
                answer == BrowserLoginResult.OTHER_PASSWORD
                    ? open(attempt, password, code, secret)
                    : CompletableFuture.completedStage(
                        outcome(answer, attempt, login.account(), secret, until)));
  }

  /**
   * Opens a session for a user whom an OpenID provider has vouched for.
   *
   * @param limit a shorter lifetime; empty for the default
   */
  CompletionStage<Outcome.LoggedIn> openVouched(
      AccountId account, String secret, Optional<Duration> limit, InetAddress client) {
    Instant until = expiryTime(limit);
    return credentialStore
        .change(
            account,
            replyTo ->
                new LoginCommand.OpenProviderSession(RandomSecret.digest(secret), until, replyTo))
        .thenApply(
            opened -> {
              Authenticator.logLogin(account, client);
              return new Outcome.LoggedIn(account, new Token(account, secret).toString(), until);
            });
  }

  private Instant expiryTime(Optional<Duration> limit) {
    Duration lifetime =
        limit.filter(shorter -> shorter.compareTo(sessionLifetime) < 0).orElse(sessionLifetime);
    return clock.instant().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
  }

  private static VerifiedLogin requireOwnPassword(VerifiedLogin login) {
    if (login.appPassword().isPresent()) {
      throw new Refusal(Refusal.Code.NOPERM, "app passwords cannot be used for browser login");
    }
    return login;
  }

  private Outcome outcome(
      BrowserLoginResult answer,
      LoginAttempt attempt,
      AccountId account,
      String secret,
      Instant until) {
    return switch (answer) {
      case OPEN -> {
        Authenticator.logLogin(account, attempt.client());
        yield new Outcome.LoggedIn(account, new Token(account, secret).toString(), until);
      }
      case CODE_WANTED -> new Outcome.CodeRequired();
      case WRONG_CODE -> throw authenticator.recordFailure(attempt);
      case OTHER_PASSWORD -> throw new IllegalStateException("is to be verified again");
    };
  }

  @Override
  public CompletionStage<AuthenticatedSession> resume(
      String token, InetAddress client, Runnable endSession) {
    Optional<Token> parsed = Token.parse(token);
    LoginAttempt attempt =
        authenticator.loginAttempt(parsed.map(t -> t.account().address()).orElse(""), client);
    return authenticator.attempt(
        attempt,
        () ->
            parsed
                .map(known -> resume(known, client, endSession))
                .orElseGet(() -> CompletableFuture.failedStage(Authenticator.loggedOutRefusal())));
  }

  /** Reads again after a concurrent revocation: it may have been meant for other sessions. */
  private CompletionStage<AuthenticatedSession> resume(
      Token token, InetAddress client, Runnable endSession) {
    long startNanos = System.nanoTime();
    return credentialStore
        .find(token.account())
        .thenCompose(
            credentials -> {
              StoredBrowserSession session =
                  credentials
                      .flatMap(all -> all.logins().browserSession(token.digest(), clock.instant()))
                      .orElseThrow(Authenticator::loggedOutRefusal);
              Authority authority =
                  credentials
                      .orElseThrow()
                      .authorityOf(token.account(), CredentialIds.ofBrowserSession(session.token()))
                      .until(session.until());
              return authenticator
                  .locate(token.account())
                  .thenCompose(
                      account ->
                          admit(
                                  new Token(account, token.secret()),
                                  authority,
                                  client,
                                  startNanos,
                                  endSession)
                              .map(CompletableFuture::completedStage)
                              .orElseGet(() -> resume(token, client, endSession)));
            });
  }

  private Optional<AuthenticatedSession> admit(
      Token token, Authority authority, InetAddress client, long startNanos, Runnable endSession) {
    return authenticator.admit(
        token.account(),
        client,
        CredentialTags.browserSession(token.digest()),
        authority,
        startNanos,
        reason -> endSession.run());
  }

  @Override
  public CompletionStage<Void> logOut(String token) {
    return Token.parse(token)
        .map(
            known ->
                credentialStore
                    .change(
                        known.account(),
                        replyTo -> new CloseBrowserSession(known.digest(), replyTo))
                    .thenAccept(
                        done ->
                            sessionRevoker.revoke(
                                known.account(),
                                Set.of(CredentialTags.oneBrowserSession(known.digest())),
                                LogoutReason.REVOKED)))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  @Override
  public CompletionStage<Boolean> mayChangePassword(AccountId account) {
    return credentialStore.of(account).thenApply(known -> !authenticator.isDirectoryAccount(known));
  }

  /** The session token that a browser stores. */
  private record Token(AccountId account, String secret) {
    static Optional<Token> parse(String text) {
      int dot = text.indexOf('.');
      if (dot < 0 || text.length() > MAX_TOKEN_LENGTH) {
        return Optional.empty();
      }
      try {
        byte[] key = Base64.getUrlDecoder().decode(text.substring(0, dot));
        return Optional.of(AccountId.ofKey(new String(key, StandardCharsets.UTF_8)))
            .filter(account -> AccountAddressValidator.account(account.address()).isPresent())
            .map(account -> new Token(account, text.substring(dot + 1)));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }

    String digest() {
      return RandomSecret.digest(secret);
    }

    @Override
    public String toString() {
      byte[] key = account.key().getBytes(StandardCharsets.UTF_8);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(key) + "." + secret;
    }
  }
}
