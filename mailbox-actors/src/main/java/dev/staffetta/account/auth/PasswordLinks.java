package dev.staffetta.account.auth;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.Credentials;
import dev.staffetta.account.oidc.ProviderRegistry;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.PasswordRule;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Authorities;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Links with which users choose their own password. An account has at most one; it works once, and
 * only while its issuer could set the password too (decision 0216). Thread-safe.
 */
public final class PasswordLinks {

  /** The account's key and the secret, both in URL-safe Base64. */
  private static final Pattern TOKEN = Pattern.compile("([\\w-]{4,500})\\.([\\w-]{43})");

  private final AccountDataStore accountData;
  private final Directory directory;
  private final CredentialStore credentials;
  private final Authorities authorities;
  private final Authenticator authenticator;
  private final ProviderRegistry providers;
  private final Clock clock;

  private volatile IssuerCheck issuerCheck =
      (link, account) ->
          CompletableFuture.failedStage(
              new Refusal(Refusal.Code.UNAVAILABLE, "the node is still starting"));

  private volatile UseListener useListener = (link, account, client) -> Stages.done();

  /** Records that a link has set a password. Must not fail. */
  public interface UseListener {
    CompletionStage<Void> used(PasswordLink link, AccountId account, InetAddress client);
  }

  /** Tells whether a link's issuer may still change an account. */
  public interface IssuerCheck {
    CompletionStage<Boolean> hasAuthority(PasswordLink link, AccountId account);
  }

  private record Verified(AccountId account, PasswordLink link) {}

  public PasswordLinks(
      AccountDataStore accountData,
      Directory directory,
      CredentialStore credentials,
      Authorities authorities,
      Authenticator authenticator,
      ProviderRegistry providers,
      Clock clock) {
    this.accountData = accountData;
    this.directory = directory;
    this.credentials = credentials;
    this.authorities = authorities;
    this.authenticator = authenticator;
    this.providers = providers;
    this.clock = clock;
  }

  public void onUse(UseListener listener) {
    useListener = listener;
  }

  public void checkIssuersWith(IssuerCheck check) {
    issuerCheck = check;
  }

  /** Replaces the account's link, and returns the token for the new one's URL. */
  public CompletionStage<String> create(AccountId account, Authority issuer, Instant expires) {
    String secret = RandomSecret.token();
    String key =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(account.key().getBytes(StandardCharsets.UTF_8));
    return requireLocalPassword(account)
        .thenApply(
            current ->
                new PasswordLink(
                    RandomSecret.digest(secret),
                    account.address(),
                    current.authorityOf(account, Authority.UNCHANGED_PASSWORD),
                    issuer.untilNewPassword(),
                    clock.instant(),
                    expires))
        .thenCompose(
            link ->
                accountData.update(
                    account, PasswordLink.codecOf(account), old -> Optional.of(link)))
        .thenApply(stored -> key + "." + secret);
  }

  /**
   * The account's link, unless it has ended for good. One that could work again, as when its issuer
   * is resumed, must stay visible so that it can be revoked.
   */
  public CompletionStage<Optional<PasswordLink>> find(AccountId account) {
    return accountData.read(account, PasswordLink.codecOf(account)).thenCompose(this::unlessEnded);
  }

  public CompletionStage<Void> revoke(AccountId account) {
    return accountData.update(account, PasswordLink.codecOf(account), old -> Optional.empty());
  }

  /** The account of a link; refused with NONEXISTENT if the link is wrong or has ended. */
  public CompletionStage<AccountId> accountOf(String token) {
    return verify(token).thenApply(Verified::account);
  }

  /** Sets the password and ends the link; refused as {@link #accountOf} is. */
  public CompletionStage<Void> redeem(String token, String password, InetAddress client) {
    Optional<String> violation = PasswordRule.violation(password);
    if (violation.isPresent()) {
      return CompletableFuture.failedStage(new Refusal(Refusal.Code.CANNOT, violation.get()));
    }
    return verify(token)
        .thenCompose(
            verified ->
                consume(verified)
                    .thenCompose(consumed -> setPassword(verified, password))
                    .thenCompose(
                        changed -> useListener.used(verified.link(), verified.account(), client)));
  }

  /** Of concurrent uses, only one passes. */
  private CompletionStage<Boolean> consume(Verified verified) {
    return accountData.change(
        verified.account(),
        PasswordLink.codecOf(verified.account()),
        stored -> {
          if (!stored.equals(Optional.of(verified.link()))) {
            throw invalid();
          }
          return Change.to(Optional.empty(), true);
        });
  }

  /** A failure puts the link back. If the password has changed after all, that ends it. */
  private CompletionStage<Void> setPassword(Verified verified, String password) {
    return directory
        .setPassword(verified.account(), password)
        .exceptionallyCompose(
            failure ->
                Refusal.of(failure).code() != Refusal.Code.UNAVAILABLE
                    ? CompletableFuture.failedStage(failure)
                    : accountData
                        .update(
                            verified.account(),
                            PasswordLink.codecOf(verified.account()),
                            newer -> newer.or(() -> Optional.of(verified.link())))
                        .thenCompose(restored -> CompletableFuture.failedStage(failure)));
  }

  private CompletionStage<Verified> verify(String token) {
    Matcher parts = TOKEN.matcher(token);
    Optional<AccountId> key = parts.matches() ? decodeKey(parts.group(1)) : Optional.empty();
    if (key.isEmpty()) {
      return CompletableFuture.failedStage(invalid());
    }
    String digest = RandomSecret.digest(parts.group(2));
    return accountData
        .read(key.get(), PasswordLink.codecOf(key.get()))
        .thenCompose(
            stored -> ifValid(key.get(), stored.filter(link -> link.digest().equals(digest))))
        .thenApply(valid -> valid.orElseThrow(PasswordLinks::invalid))
        .thenCompose(
            link -> {
              AccountId account = key.get().withAddress(link.address());
              return requireLocalPassword(account)
                  .thenCombine(
                      directory.isSuspended(account),
                      (current, isSuspended) -> {
                        if (isSuspended) {
                          throw new Refusal(Refusal.Code.NOPERM, Accounts.SUSPENDED);
                        }
                        return new Verified(account, link);
                      });
            });
  }

  private CompletionStage<Optional<PasswordLink>> ifValid(
      AccountId key, Optional<PasswordLink> stored) {
    if (stored.isEmpty()) {
      return CompletableFuture.completedStage(stored);
    }
    AccountId account = key.withAddress(stored.get().address());
    CompletionStage<Boolean> isAllowed =
        directory
            .findAccount(account.mailAddress())
            .thenApply(Optional.of(account)::equals)
            .thenCombine(issuerCheck.hasAuthority(stored.get(), account), Boolean::logicalAnd);
    return unlessEnded(stored)
        .thenCombine(isAllowed, (link, allowed) -> link.filter(any -> allowed));
  }

  private CompletionStage<Optional<PasswordLink>> unlessEnded(Optional<PasswordLink> stored) {
    if (stored.isEmpty() || !stored.get().expires().isAfter(clock.instant())) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    // The admin API checks a token when the link is used.
    List<Authority> accounts =
        Stream.of(stored.get().user(), stored.get().issuer())
            .filter(each -> each.account().isPresent())
            .toList();
    return Stages.map(accounts, authorities::check)
        .thenApply(statuses -> stored.filter(any -> !statuses.contains(Authorities.Status.ENDED)));
  }

  /** A local password would bypass an LDAP directory, or be useless beside a provider. */
  private CompletionStage<Credentials> requireLocalPassword(AccountId account) {
    return credentials
        .of(account)
        .thenCombine(
            providers.of(account.domain()),
            (current, provider) -> {
              if (authenticator.isDirectoryAccount(current)
                  || provider.filter(found -> !found.allowsLocalPasswords()).isPresent()) {
                throw new Refusal(
                    Refusal.Code.CANNOT,
                    "the password of "
                        + account
                        + " is kept in the organization's directory; change it there");
              }
              return current;
            });
  }

  private static Optional<AccountId> decodeKey(String encoded) {
    try {
      return Optional.of(
              AccountId.ofKey(
                  new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8)))
          .filter(account -> AccountAddressValidator.account(account.address()).isPresent());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Refusal invalid() {
    return new Refusal(Refusal.Code.NONEXISTENT, "this link has expired or has been used");
  }
}
