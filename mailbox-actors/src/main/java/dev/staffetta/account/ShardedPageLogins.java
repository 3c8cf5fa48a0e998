package dev.staffetta.account;

import dev.staffetta.account.Entrance.Identified;
import dev.staffetta.account.Entrance.Visitor;
import dev.staffetta.account.LoginCommand.ClosePage;
import dev.staffetta.account.LoginCommand.OpenPage;
import dev.staffetta.account.LoginCommand.PageAnswer;
import dev.staffetta.account.Logins.Page;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Accounts.Admission;
import dev.staffetta.ports.PageLogins;
import dev.staffetta.ports.Refusal;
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
 * {@link PageLogins} over the {@link Account} entities. A token is the account's address plus a
 * random part, of which the account stores only a digest. Any node can therefore find a token's
 * account, and the stored data cannot be used to log in.
 */
public final class ShardedPageLogins implements PageLogins {
  private static final int LONGEST_TOKEN = 600;

  private final StoredLogins stored;
  private final Entrance entrance;
  private final Revocations revocations;
  private final Duration lasting;
  private final Clock clock;

  /**
   * @param lasting how long a token counts
   */
  public ShardedPageLogins(
      StoredLogins stored,
      Entrance entrance,
      Revocations revocations,
      Duration lasting,
      Clock clock) {
    this.stored = stored;
    this.entrance = entrance;
    this.revocations = revocations;
    this.lasting = lasting;
    this.clock = clock;
  }

  @Override
  public CompletionStage<Outcome> logIn(
      String user, String password, String code, InetAddress client) {
    Visitor visitor = entrance.visitor(user, client);
    String secret = RandomSecret.token();
    return entrance.attempt(visitor, () -> open(visitor, password, code, secret));
  }

  private CompletionStage<Outcome> open(
      Visitor visitor, String password, String code, String secret) {
    return entrance
        .identify(visitor, password)
        .thenCompose(who -> open(visitor, who, password, code, secret));
  }

  private CompletionStage<Outcome> open(
      Visitor visitor, Identified who, String password, String code, String secret) {
    Duration lasts = who.lasts().filter(shorter -> shorter.compareTo(lasting) < 0).orElse(lasting);
    Instant until = clock.instant().plus(lasts).truncatedTo(ChronoUnit.SECONDS);
    return stored
        .openPage(
            requireOwnPassword(who).account(),
            replyTo ->
                new OpenPage(
                    who.credentials().passwordHash(),
                    code.strip(),
                    RandomSecret.digest(secret),
                    until,
                    replyTo))
        .thenCompose(
            answer ->
                answer == PageAnswer.OTHER_PASSWORD
                    ? open(visitor, password, code, secret)
                    : CompletableFuture.completedStage(
                        outcome(answer, visitor, who.account(), secret, until)));
  }

  private static Identified requireOwnPassword(Identified who) {
    if (who.appPassword().isPresent()) {
      throw new Refusal(Refusal.Code.NOPERM, "app passwords open no page");
    }
    return who;
  }

  private Outcome outcome(
      PageAnswer answer, Visitor visitor, AccountId account, String secret, Instant until) {
    return switch (answer) {
      case OPEN -> {
        Entrance.logIn(account, visitor.client());
        yield new Outcome.LoggedIn(account, new Token(account, secret).toString(), until);
      }
      case CODE_WANTED -> new Outcome.CodeWanted();
      case WRONG_CODE -> throw entrance.wrong(visitor);
      case OTHER_PASSWORD -> throw new IllegalStateException("is to be verified again");
    };
  }

  @Override
  public CompletionStage<Admission> resume(String token, InetAddress client, Runnable end) {
    Optional<Token> read = Token.parse(token);
    Visitor visitor = entrance.visitor(read.map(t -> t.account().address()).orElse(""), client);
    return entrance.attempt(
        visitor,
        () ->
            read.map(known -> resume(known, client, end))
                .orElseGet(() -> CompletableFuture.failedStage(Entrance.loggedOut())));
  }

  /** Reads again after a concurrent revocation: it may have been meant for other sessions. */
  private CompletionStage<Admission> resume(Token token, InetAddress client, Runnable end) {
    long began = System.nanoTime();
    return stored
        .find(token.account())
        .thenCompose(
            credentials -> {
              Page page =
                  credentials
                      .flatMap(all -> all.logins().page(token.digest(), clock.instant()))
                      .orElseThrow(Entrance::loggedOut);
              return admit(token, page, client, began, end)
                  .map(
                      admitted ->
                          admitted.withCredential(CredentialIds.ofBrowserSession(page.token())))
                  .map(CompletableFuture::completedStage)
                  .orElseGet(() -> resume(token, client, end));
            });
  }

  private Optional<Admission> admit(
      Token token, Page page, InetAddress client, long began, Runnable end) {
    return entrance.admit(
        token.account(),
        client,
        LoginMeans.page(token.digest()),
        Optional.of(Duration.between(clock.instant(), page.until())),
        began,
        end);
  }

  @Override
  public CompletionStage<Void> logOut(String token) {
    return Token.parse(token)
        .map(
            known ->
                stored
                    .change(known.account(), replyTo -> new ClosePage(known.digest(), replyTo))
                    .thenAccept(
                        done ->
                            revocations.revoke(
                                known.account(), Set.of(LoginMeans.onePage(known.digest())))))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  @Override
  public CompletionStage<Boolean> mayChangePassword(AccountId account) {
    return stored.of(account).thenApply(known -> !entrance.isDirectoryAccount(known));
  }

  /** What a browser keeps. */
  private record Token(AccountId account, String secret) {
    static Optional<Token> parse(String text) {
      int dot = text.indexOf('.');
      if (dot < 0 || text.length() > LONGEST_TOKEN) {
        return Optional.empty();
      }
      try {
        byte[] address = Base64.getUrlDecoder().decode(text.substring(0, dot));
        return Addresses.account(new String(address, StandardCharsets.UTF_8))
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
      byte[] address = account.address().getBytes(StandardCharsets.UTF_8);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(address) + "." + secret;
    }
  }
}
