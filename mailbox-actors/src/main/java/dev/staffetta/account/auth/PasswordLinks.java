package dev.staffetta.account.auth;

import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.Credentials;
import dev.staffetta.account.oidc.ProviderRegistry;
import dev.staffetta.account.password.PasswordPolicy;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Authorities;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Links with which users choose their own password. An account has at most one; it works once, and
 * only while its issuer could set the password too (decision 0216). Thread-safe.
 */
public final class PasswordLinks {

  private final AccountDataStore accountData;
  private final Directory directory;
  private final CredentialStore credentials;
  private final Authorities authorities;
  private final Authenticator authenticator;
  private final ProviderRegistry providers;
  private final Clock clock;

  private final CompletionStage<AdminRights> rights;

  private volatile UseListener useListener = (link, account, client) -> Stages.done();

  /** Records that a link has set a password. Must not fail. */
  public interface UseListener {
    CompletionStage<Void> used(PasswordLink link, AccountId account, InetAddress client);
  }

  private record Verified(AccountId account, PasswordLink link) {}

  public PasswordLinks(
      AccountDataStore accountData,
      Directory directory,
      CredentialStore credentials,
      Authorities authorities,
      Authenticator authenticator,
      ProviderRegistry providers,
      CompletionStage<AdminRights> rights,
      Clock clock) {
    this.rights = rights;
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

  /** Replaces the account's link, and returns the token for the new one's URL. */
  public CompletionStage<String> create(AccountId account, Authority issuer, Instant expires) {
    LinkToken token = LinkToken.random(account);
    return requireLocalPassword(account)
        .thenApply(
            current ->
                new PasswordLink(
                    token.digest(),
                    account.address(),
                    current.authorityOf(account, Authority.UNCHANGED_PASSWORD),
                    issuer.untilNewPassword(),
                    clock.instant(),
                    expires))
        .thenCompose(
            link ->
                accountData.update(
                    account, PasswordLink.codecOf(account), old -> Optional.of(link)))
        .thenApply(stored -> token.text());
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

  /**
   * Whether the account of a link has a second factor, so that mail clients refuse its password.
   */
  public CompletionStage<Boolean> needsAppPassword(AccountId account) {
    return credentials.of(account).thenApply(known -> known.logins().requiresSecondFactor());
  }

  /** Sets the password and ends the link; refused as {@link #accountOf} is. */
  public CompletionStage<Void> redeem(String token, String password, InetAddress client) {
    return verify(token)
        .thenCompose(
            verified -> {
              PasswordPolicy.require(password, verified.account().address());
              return consume(verified)
                  .thenCompose(consumed -> setPassword(verified, password))
                  .thenCompose(changed -> recordUse(verified.link(), verified.account(), client));
            });
  }

  /** Writes the audit record of a link that has set a password. */
  public CompletionStage<Void> recordUse(PasswordLink link, AccountId account, InetAddress client) {
    return useListener.used(link, account, client);
  }

  /**
   * Refused with NONEXISTENT if a link has ended, or its account no longer has the address.
   *
   * @param account at the link's address
   */
  public CompletionStage<Void> requireCurrent(AccountId account, PasswordLink link) {
    return require(
        unlessEnded(Optional.of(link))
            .thenCombine(
                directory.findAccount(account.mailAddress()),
                (current, holder) -> current.isPresent() && holder.equals(Optional.of(account))));
  }

  /** As {@link #requireCurrent}; also refused if its issuer could not set the password now. */
  public CompletionStage<Void> requireAuthorized(AccountId account, PasswordLink link) {
    return requireCurrent(account, link)
        .thenCompose(current -> require(hasAuthority(link.issuer(), link.created(), account)));
  }

  /** Whether somebody who acted at that time could set the account's password now. */
  public CompletionStage<Boolean> hasAuthority(Authority issuer, Instant since, AccountId account) {
    return rights.thenCompose(known -> known.hasAuthority(issuer, since, account));
  }

  /** Empty if a link has expired, or one of its authorities has ended for good. */
  public CompletionStage<Optional<PasswordLink>> unlessEnded(Optional<PasswordLink> stored) {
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

  /** False if an LDAP directory or an OpenID provider checks the account's password. */
  public CompletionStage<Boolean> hasLocalPassword(AccountId account) {
    return Refusal.unless(Refusal.Code.CANNOT, requireLocalPassword(account))
        .thenApply(Optional::isPresent);
  }

  /** Of concurrent uses, only one passes. */
  private CompletionStage<Boolean> consume(Verified verified) {
    return accountData.change(
        verified.account(),
        PasswordLink.codecOf(verified.account()),
        stored -> {
          if (!stored.equals(Optional.of(verified.link()))) {
            throw LinkToken.invalid();
          }
          return Change.to(Optional.empty(), true);
        });
  }

  /** A failure puts the link back. If the password has changed after all, that ends it. */
  private CompletionStage<Void> setPassword(Verified verified, String password) {
    OptionalLong epoch = OptionalLong.of(verified.link().user().securityEpoch());
    return isFirstUse(verified.account())
        .thenCompose(
            isFirstUse ->
                isFirstUse
                    ? directory.setPassword(verified.account(), password, epoch)
                    : directory.handOver(verified.account(), password, epoch))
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

  /** What was prepared for an account's first user is theirs, unless it would open a role. */
  private CompletionStage<Boolean> isFirstUse(AccountId account) {
    return credentials
        .of(account)
        .thenCombine(
            accountData.read(account, AccountDataCodec.bytes(AccountDataTypes.ADMINISTRATOR)),
            (current, roles) ->
                current.logins().passwordChanges() == 0
                    && current.logins().last().isEmpty()
                    && roles.isEmpty());
  }

  private CompletionStage<Verified> verify(String text) {
    return Stages.done()
        .thenApply(start -> LinkToken.parse(text).orElseThrow(LinkToken::invalid))
        .thenCompose(this::findByToken)
        .thenCompose(
            found ->
                requireAuthorized(found.account(), found.link())
                    .thenCompose(authorized -> requireLocalPassword(found.account()))
                    .thenCompose(current -> directory.isSuspended(found.account()))
                    .thenApply(
                        isSuspended -> {
                          if (isSuspended) {
                            throw new Refusal(Refusal.Code.NOPERM, Accounts.SUSPENDED);
                          }
                          return found;
                        }));
  }

  private CompletionStage<Verified> findByToken(LinkToken token) {
    return accountData
        .read(token.account(), PasswordLink.codecOf(token.account()))
        .thenApply(
            stored ->
                stored
                    .filter(link -> link.digest().equals(token.digest()))
                    .map(link -> new Verified(token.account().withAddress(link.address()), link))
                    .orElseThrow(LinkToken::invalid));
  }

  /** A local password would bypass an LDAP directory, or be useless beside a provider. */
  private CompletionStage<Credentials> requireLocalPassword(AccountId account) {
    return credentials
        .of(account)
        .thenCompose(
            current ->
                authenticator
                    .isInDirectory(account, current)
                    .thenCombine(
                        providers.of(account.domain()),
                        (isInDirectory, provider) -> {
                          if (isInDirectory
                              || provider
                                  .filter(found -> !found.allowsLocalPasswords())
                                  .isPresent()) {
                            throw new Refusal(
                                Refusal.Code.CANNOT,
                                "the password of "
                                    + account
                                    + " is kept in the organization's directory; change it there");
                          }
                          return current;
                        }));
  }

  private static CompletionStage<Void> require(CompletionStage<Boolean> check) {
    return check.thenAccept(
        isValid -> {
          if (!isValid) {
            throw LinkToken.invalid();
          }
        });
  }
}
