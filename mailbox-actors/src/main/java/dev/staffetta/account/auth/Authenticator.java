package dev.staffetta.account.auth;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.Credentials;
import dev.staffetta.account.password.HashingQueue.Requester;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.account.password.PasswordVerifier;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.config.LdapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Accounts.AuthenticatedSession;
import dev.staffetta.ports.AppPasswords.AppPassword;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates users for all protocols and web pages: verifies passwords and registers logged-in
 * sessions. One per node; thread-safe.
 */
public final class Authenticator {
  /** The fail2ban filter matches this logger name and the text of a refused login. */
  private static final Logger log =
      LoggerFactory.getLogger("dev.staffetta.account.ShardedAccounts");

  private static final String LOGIN_FAILED = "user name or password is wrong";

  /** RFC 5321 4.5.3.1: 64 for the local part, 255 for the domain. */
  private static final int MAX_ADDRESS_LENGTH = 320;

  /** Longer ones nobody has, and hashing them would cost. */
  private static final int MAX_PASSWORD_LENGTH = 1024;

  /** Of a session; Pekko's timers know little more. */
  private static final Duration MAX_SESSION_DURATION = Duration.ofDays(100);

  private static final AccountId NOBODY = new AccountId("nobody@invalid");

  private final CredentialStore stored;
  private final AccountLocator locator;
  private final PasswordVerifier passwords;
  private final SessionRevoker revocations;
  private final BruteForceGuard gate;
  private final String defaultDomain;
  private final Optional<LdapPasswordVerifier> elsewhere;
  private final Optional<AccountProvisioner> newcomers;
  private final AccountProvisioner provisioner;
  private final ProviderAccessGuard providerGuard;
  private final Duration loginLasts;
  private final ActorSystem<?> system;

  /** Makes accounts for people whom a directory elsewhere knows. */
  public interface AccountProvisioner {
    /**
     * Makes one.
     *
     * @param password of its own, which nobody knows
     */
    CompletionStage<Void> create(AccountId account, String password);
  }

  public Authenticator(
      ActorSystem<?> system,
      CredentialStore stored,
      AccountLocator locator,
      PasswordVerifier passwords,
      SessionRevoker revocations,
      AccountSettings settings,
      AccountProvisioner newcomers,
      ProviderAccessGuard providerGuard,
      MeterRegistry meters) {
    this.provisioner = newcomers;
    this.providerGuard = providerGuard;
    this.stored = stored;
    this.locator = locator;
    this.passwords = passwords;
    this.revocations = revocations;
    this.gate = new BruteForceGuard(system, settings.throttle(), meters);
    PasswordCacheReplicator.start(
        system, passwords.cache(), settings.passwords().cacheFor(), revocations::loggedIn);
    this.defaultDomain = settings.defaultDomain();
    LdapSettings ldap = settings.ldap();
    this.elsewhere =
        ldap.servers().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new LdapPasswordVerifier(
                    ldap,
                    settings.passwords(),
                    new LdapPasswordStore(
                        stored, passwords, ldap.remember(), InstantSource.system()),
                    system.dispatchers().lookup(DispatcherSelector.blocking()),
                    System::nanoTime));
    this.newcomers = Optional.of(newcomers).filter(makes -> ldap.createAccounts());
    this.loginLasts = ldap.loginLasts();
    this.system = system;
  }

  /**
   * Who wants in.
   *
   * @param user as the client sent it
   * @param account that it means, with its key once it has been located; empty: none could
   */
  record LoginAttempt(String user, Optional<AccountId> account, InetAddress client) {

    /** Attempts are throttled by the address that was typed, before anything is looked up. */
    Optional<AccountId> typed() {
      return account.map(Authenticator::asTyped);
    }
  }

  /**
   * A visitor who has given a password that is right.
   *
   * @param appPassword empty: it was the account's own
   * @param lasts how long it counts; empty: until it is changed
   * @param began when it was looked at, by {@link System#nanoTime}
   */
  record VerifiedLogin(
      AccountId account,
      Credentials credentials,
      Optional<AppPassword> appPassword,
      Optional<Duration> lasts,
      long began) {}

  /**
   * What a right password opens.
   *
   * @param isElsewhere whether a directory elsewhere has a say, which may change its mind unheard
   */
  private record PasswordMatch(AccountId account, Credentials credentials, boolean isElsewhere) {}

  /** Who says that this is his name. */
  LoginAttempt loginAttempt(String user, InetAddress client) {
    return new LoginAttempt(user, addressOf(user), client);
  }

  /** The address that a user name means; empty if no account could have it. */
  Optional<AccountId> addressOf(String user) {
    String address =
        user.indexOf('@') < 0 && !defaultDomain.isEmpty() ? user + "@" + defaultDomain : user;
    return address.length() <= MAX_ADDRESS_LENGTH
        ? AccountAddressValidator.account(address)
        : Optional.empty();
  }

  /** Lets a visitor try when he may. Logged if he is refused: so can be seen who guesses. */
  <T> CompletionStage<T> attempt(LoginAttempt visitor, Supplier<CompletionStage<T>> attempt) {
    return gate.attempt(visitor.typed(), visitor.client(), attempt)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                log.info(
                    "login as {} from {} refused: {}",
                    printable(visitor.user()),
                    visitor.client().getHostAddress(),
                    Refusal.of(failure).getMessage());
              }
            });
  }

  /** Text from an unauthenticated client must not forge a log line. */
  private static String printable(String text) {
    String clean = text.replaceAll("[^!-~]", "?");
    return clean.length() > 100 ? clean.substring(0, 100) : clean;
  }

  /**
   * Finds out whose password this is; refused with {@link Refusal.Code#NOPERM} where it is not the
   * visitor's. Takes as long for an unknown user as for a wrong password.
   */
  CompletionStage<VerifiedLogin> identify(LoginAttempt visitor, String password) {
    long began = System.nanoTime();
    boolean isPossible = password.length() <= MAX_PASSWORD_LENGTH;
    if (visitor.account().isEmpty() || !isPossible) {
      return identify(visitor, Optional.empty(), isPossible ? password : "", began);
    }
    AccountId typed = visitor.account().get();
    // Nearly every account's key is its address, so both lookups run at once.
    CompletionStage<Optional<Credentials>> guess = stored.find(typed);
    return locator
        .byAddress(typed.mailAddress())
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return guess
                    .thenCompose(unused -> identify(visitor, Optional.empty(), password, began))
                    .thenCompose(this::requireAccepted);
              }
              AccountId account = found.get().account();
              LoginAttempt located =
                  new LoginAttempt(visitor.user(), Optional.of(account), visitor.client());
              return (account.equals(typed) ? guess : stored.find(account))
                  .thenCompose(known -> identify(located, known, password, began))
                  .thenCompose(
                      login -> {
                        requireNotSuspended(found.get());
                        return requireAccepted(login);
                      });
            });
  }

  private CompletionStage<VerifiedLogin> identify(
      LoginAttempt visitor, Optional<Credentials> known, String tried, long began) {
    Optional<AppPassword> app = known.flatMap(all -> all.logins().appPassword(tried));
    return (app.isPresent()
            ? verifyPerson(visitor, known.orElseThrow())
            : verify(visitor, known, tried))
        .thenApply(
            right ->
                new VerifiedLogin(
                    right.account(),
                    right.credentials(),
                    app,
                    right.isElsewhere() ? Optional.of(loginLasts) : Optional.empty(),
                    began));
  }

  private CompletionStage<VerifiedLogin> requireAccepted(VerifiedLogin login) {
    return providerGuard
        .requireAccepted(login.account(), login.appPassword().isEmpty())
        .thenApply(accepted -> login);
  }

  /** The account of a browser's valid token, at its current address. */
  CompletionStage<AccountId> locate(AccountId account) {
    return locator
        .byKey(account)
        .thenApply(found -> requireNotSuspended(found.orElseThrow(Authenticator::loggedOutRefusal)))
        .thenCompose(
            current ->
                providerGuard.requireAccepted(current, false).thenApply(accepted -> current));
  }

  /**
   * The account at an address that an OpenID provider has vouched for.
   *
   * @param creates whether a missing one is created
   */
  CompletionStage<Optional<AccountId>> locateVouched(AccountId address, boolean creates) {
    return locator
        .byAddress(address.mailAddress())
        .thenCompose(
            found ->
                found.isEmpty() && creates
                    ? createOnce(address, provisioner)
                        .thenCompose(made -> locator.byAddress(address.mailAddress()))
                    : CompletableFuture.completedStage(found))
        .thenApply(found -> found.map(Authenticator::requireNotSuspended));
  }

  /** Not a failed attempt: neither the throttle nor the fail2ban filter counts this refusal. */
  private static AccountId requireNotSuspended(AccountLocator.LocatedAccount found) {
    if (found.isSuspended()) {
      throw new Refusal(Refusal.Code.NOPERM, Accounts.SUSPENDED);
    }
    return found.account();
  }

  private static AccountId asTyped(AccountId account) {
    return new AccountId(account.address());
  }

  /** Whether the account's user has logged in by the LDAP directory, which so has the say. */
  boolean isDirectoryAccount(Credentials known) {
    return elsewhere.isPresent() && known.logins().elsewhere().isPresent();
  }

  /** An app password opens nothing any more when its owner has left the directory. */
  private CompletionStage<PasswordMatch> verifyPerson(LoginAttempt visitor, Credentials known) {
    if (!isDirectoryAccount(known)) {
      return CompletableFuture.completedStage(
          new PasswordMatch(visitor.account().orElseThrow(), known, false));
    }
    return elsewhere
        .get()
        .hasUser(
            visitor.account().orElseThrow(),
            gate.hashingPriority(visitor.typed(), visitor.client()))
        .thenApply(
            isThere -> {
              if (!isThere) {
                throw recordFailure(visitor);
              }
              return new PasswordMatch(visitor.account().orElseThrow(), known, true);
            });
  }

  /** Fails unless this is the account's own password, or one that a directory elsewhere takes. */
  private CompletionStage<PasswordMatch> verify(
      LoginAttempt visitor, Optional<Credentials> known, String tried) {
    Optional<PasswordHash> hash = known.flatMap(all -> PasswordHash.parse(all.passwordHash()));
    AccountId account = visitor.account().orElse(NOBODY);
    if (elsewhere.filter(ldap -> ldap.isFresh(account, hash, tried)).isPresent()) {
      return CompletableFuture.completedStage(
          new PasswordMatch(account, known.orElseThrow(), true));
    }
    Requester standing = gate.hashingPriority(visitor.typed(), visitor.client());
    return passwords
        .verify(account, hash, tried, standing)
        .whenComplete(
            (isRight, overload) -> {
              // The cache would have accepted the right password, so this guess has been tested.
              if (overload != null
                  && hash.filter(own -> passwords.cache().containsAny(account, own)).isPresent()
                  && !passwords.cache().contains(account, tried, hash.get())) {
                gate.recordFailure(visitor.typed(), visitor.client());
              }
            })
        .thenCompose(
            isRight -> {
              if (!isRight) {
                return verifyElsewhere(visitor, known, tried, standing);
              }
              hash.filter(passwords::isOutdated)
                  .ifPresent(
                      old -> stored.upgradeHash(account, old, passwords.rehash(account, tried)));
              return CompletableFuture.completedStage(
                  new PasswordMatch(account, known.orElseThrow(), false));
            });
  }

  private CompletionStage<PasswordMatch> verifyElsewhere(
      LoginAttempt visitor, Optional<Credentials> known, String tried, Requester standing) {
    if (elsewhere.isEmpty() || visitor.account().isEmpty()) {
      throw recordFailure(visitor);
    }
    return elsewhere
        .get()
        .verify(visitor.account().get(), known, tried, standing)
        .thenCompose(
            answer -> {
              if (answer == LdapPasswordVerifier.LdapResult.WRONG_NOW) {
                revocations.revoke(
                    visitor.account().get(),
                    CredentialTags.ofOwnPassword(),
                    LogoutReason.PASSWORD_CHANGED);
              }
              if (answer != LdapPasswordVerifier.LdapResult.RIGHT
                  || (known.isEmpty() && newcomers.isEmpty())) {
                throw recordFailure(visitor);
              }
              return known
                  .map(
                      right ->
                          CompletableFuture.completedStage(
                              new PasswordMatch(visitor.account().get(), right, true)))
                  .orElseGet(() -> welcome(visitor, tried, standing, newcomers.get()));
            });
  }

  /** Of two first logins at once one makes the account. */
  private CompletionStage<PasswordMatch> welcome(
      LoginAttempt visitor, String tried, Requester standing, AccountProvisioner makes) {
    return createOnce(visitor.account().orElseThrow(), makes)
        .thenCompose(typed -> locator.byAddress(typed.mailAddress()))
        .thenApply(found -> requireNotSuspended(found.orElseThrow(() -> recordFailure(visitor))))
        .thenCompose(created -> rememberFirstLogin(visitor, created, tried, standing));
  }

  private static CompletionStage<AccountId> createOnce(
      AccountId account, AccountProvisioner makes) {
    return makes
        .create(account, RandomSecret.token())
        .handle(
            (made, failure) -> {
              if (failure != null
                  && Refusal.of(failure).code() != Refusal.Code.ALREADYEXISTS
                  && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
                throw Refusal.of(failure);
              }
              return account;
            });
  }

  private CompletionStage<PasswordMatch> rememberFirstLogin(
      LoginAttempt visitor, AccountId account, String tried, Requester standing) {
    return stored
        .find(account)
        .thenCompose(
            found -> {
              Credentials made = found.orElseThrow(() -> recordFailure(visitor));
              return elsewhere
                  .orElseThrow()
                  .remember(account, made, tried, standing)
                  .thenApply(done -> new PasswordMatch(account, made, true));
            });
  }

  /** Counts a wrong password, or code; how it is refused. */
  Refusal recordFailure(LoginAttempt visitor) {
    gate.recordFailure(visitor.typed(), visitor.client());
    return new Refusal(Refusal.Code.NOPERM, LOGIN_FAILED);
  }

  /**
   * How a token is refused that counts no more. It is no guess: nobody finds 256 bits, but a
   * browser goes on sending what its owner's new password has ended.
   */
  static Refusal loggedOutRefusal() {
    return new Refusal(Refusal.Code.NOPERM, "the browser session is logged out");
  }

  /**
   * Lets a session in.
   *
   * @param means what it came by, see {@link CredentialTags}
   * @param isValid whether the account, with these credentials, would still admit it
   * @param lasts how long that counts; the session ends then, and may come again
   * @param began when that was looked at, by {@link System#nanoTime}
   * @return empty: that was revoked meanwhile
   */
  Optional<AuthenticatedSession> admit(
      AccountId account,
      InetAddress client,
      Set<String> means,
      Predicate<Credentials> isValid,
      Optional<Duration> lasts,
      long began,
      Consumer<LogoutReason> end) {
    Optional<Runnable> watched = revocations.watch(account, means, isValid, began, end);
    if (watched.isEmpty()) {
      return Optional.empty();
    }
    gate.recordSuccess(asTyped(account), client);
    // A token is the provider's own word, whatever has become of a refresh token.
    Runnable unwatch =
        means.equals(CredentialTags.accessToken()) ? () -> {} : providerGuard.watch(account, end);
    Runnable left =
        () -> {
          unwatch.run();
          watched.get().run();
        };
    if (lasts.isEmpty()) {
      return Optional.of(new AuthenticatedSession(account, left));
    }
    Duration soonest =
        lasts.get().compareTo(MAX_SESSION_DURATION) < 0 ? lasts.get() : MAX_SESSION_DURATION;
    Cancellable timer =
        system
            .scheduler()
            .scheduleOnce(
                soonest, () -> end.accept(LogoutReason.EXPIRED), system.executionContext());
    return Optional.of(
        new AuthenticatedSession(
            account,
            () -> {
              timer.cancel();
              left.run();
            }));
  }

  /** So can be seen where a stolen password is used. */
  static void logLogin(AccountId account, InetAddress client) {
    log.info("{} logged in from {}", account, client.getHostAddress());
  }
}
