package dev.staffetta.account.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.unboundid.ldap.sdk.LDAPException;
import dev.staffetta.account.Credentials;
import dev.staffetta.account.password.HashingQueue;
import dev.staffetta.account.password.HashingQueue.Requester;
import dev.staffetta.account.password.PasswordCache;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.async.Stages;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.config.LdapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies passwords that are held in an LDAP directory. Accepted passwords are cached, so that
 * known users can log in while the directory is slow or down. Thread-safe.
 */
final class LdapPasswordVerifier {
  private static final Logger log = LoggerFactory.getLogger(LdapPasswordVerifier.class);

  /** Few, since each keeps one of the threads that all blocking work of the node shares. */
  private static final int MAX_CONCURRENT_QUERIES = 4;

  /** So long who is known does not wait for a directory that gave no answer. */
  private static final Duration OUTAGE_BACKOFF = Duration.ofSeconds(30);

  private final LdapClient directory;
  private final Duration timeout;
  private final LdapPasswordStore taken;
  private final HashingQueue turns;
  private final LongSupplier nanoTime;

  /** Were right just now: the directory is not asked. */
  private final PasswordCache fresh;

  /** Were right some time ago: they count when the directory gives no answer. */
  private final PasswordCache lasting;

  /** Users who were in the directory just now. This says nothing of any password. */
  private final Cache<AccountId, Boolean> present;

  /** Users who were not when it was last asked: an outage does not let them back in. */
  private final Cache<AccountId, Boolean> absent;

  /** Until when the directory counts as silent, by {@link #nanoTime}. */
  private final AtomicLong silentUntil;

  /** What is asked of the directory. */
  private interface LdapQuery {
    boolean ask() throws LDAPException;
  }

  /** What it says of a password. */
  enum LdapResult {
    RIGHT,
    WRONG,
    /** Wrong, and it was right before. */
    WRONG_NOW,
    /** Differs from the remembered password, and nothing more can be said now. */
    UNCONFIRMED
  }

  /**
   * @param taken what all nodes remember
   * @param blocking where the directory is waited for
   */
  LdapPasswordVerifier(
      LdapSettings settings,
      AccountSettings.Passwords passwords,
      LdapPasswordStore taken,
      Executor blocking,
      LongSupplier nanoTime) {
    this.directory = new LdapClient(settings);
    this.timeout = settings.timeout().multipliedBy(settings.servers().size());
    this.present =
        CacheBuilder.newBuilder()
            .expireAfterWrite(passwords.cacheFor())
            .maximumSize(passwords.cacheSize())
            .build();
    this.absent = CacheBuilder.newBuilder().maximumSize(passwords.cacheSize()).build();
    this.taken = taken;
    this.turns = new HashingQueue(MAX_CONCURRENT_QUERIES, passwords.queue(), blocking);
    this.nanoTime = nanoTime;
    this.fresh = new PasswordCache(passwords.cacheFor(), passwords.cacheSize(), nanoTime);
    this.lasting = new PasswordCache(settings.remember(), passwords.cacheSize(), nanoTime);
    this.silentUntil = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * Whether it was right of late.
   *
   * @param own the account's own hash: another one ends what is remembered
   */
  boolean isFresh(AccountId account, Optional<PasswordHash> own, String password) {
    return own.filter(hash -> fresh.contains(account, password, hash)).isPresent();
  }

  /** Whether a cache shows, without hashing, that the directory has accepted this password. */
  boolean isCached(AccountId account, Optional<Credentials> known, String password) {
    return own(known).filter(hash -> lasting.contains(account, password, hash)).isPresent()
        || taken.isCached(account, known.map(Credentials::logins), password);
  }

  /** Whether {@link #isFresh} or {@link #isCached} is true of some password. */
  boolean isAnyCached(AccountId account, Optional<Credentials> known) {
    return own(known)
            .filter(hash -> fresh.containsAny(account, hash) || lasting.containsAny(account, hash))
            .isPresent()
        || taken.isAnyCached(account, known.map(Credentials::logins));
  }

  /** Frees the digests that have expired. */
  void removeExpired() {
    fresh.removeExpired();
    lasting.removeExpired();
  }

  /**
   * Whether the directory takes it. Refused with UNAVAILABLE where nobody can say.
   *
   * @param known what opens the account; empty: there is none yet
   */
  CompletionStage<LdapResult> verify(
      AccountId account, Optional<Credentials> known, String password, Requester standing) {
    return isSilent()
        ? isRemembered(account, known, password, standing)
            .exceptionally(overload -> false)
            .thenCompose(
                isKnown ->
                    isKnown
                        ? CompletableFuture.completedStage(LdapResult.RIGHT)
                        : verifyThere(account, known, password, standing))
        : verifyThere(account, known, password, standing);
  }

  private boolean isSilent() {
    return silentUntil.get() - nanoTime.getAsLong() > 0;
  }

  private CompletionStage<Boolean> isRemembered(
      AccountId account, Optional<Credentials> known, String password, Requester standing) {
    return own(known).filter(hash -> lasting.contains(account, password, hash)).isPresent()
        ? CompletableFuture.completedStage(true)
        : taken.has(account, known.map(Credentials::logins), password, standing);
  }

  private static Optional<PasswordHash> own(Optional<Credentials> known) {
    return known.flatMap(all -> PasswordHash.parse(all.passwordHash()));
  }

  private CompletionStage<LdapResult> verifyThere(
      AccountId account, Optional<Credentials> known, String password, Requester standing) {
    return ask(() -> directory.verifyPassword(account, password), standing)
        .handle(
            (isRight, failure) -> {
              if (failure != null) {
                return verifyOffline(account, known, password, standing);
              }
              if (!isRight) {
                return forget(account, known, password, standing)
                    .exceptionally(notForgotten -> LdapResult.UNCONFIRMED);
              }
              return known
                  .map(all -> remember(account, all, password, standing))
                  .orElseGet(() -> CompletableFuture.completedStage(null))
                  .thenApply(done -> LdapResult.RIGHT);
            })
        .thenCompose(answer -> answer);
  }

  private CompletionStage<LdapResult> verifyOffline(
      AccountId account, Optional<Credentials> known, String password, Requester requester) {
    return isRemembered(account, known, password, requester)
        .handle(
            (matches, overload) -> {
              if (overload == null && matches) {
                return LdapResult.RIGHT;
              }
              if (isAnyCached(account, known)
                  || (overload == null && taken.hasAny(known.map(Credentials::logins)))) {
                return LdapResult.UNCONFIRMED;
              }
              throw unavailable();
            });
  }

  static Refusal unavailable() {
    return new Refusal(
        Refusal.Code.UNAVAILABLE, "passwords cannot be checked now, try again later");
  }

  /** The directory has taken it. */
  CompletionStage<Void> remember(
      AccountId account, Credentials known, String password, Requester standing) {
    Optional<PasswordHash> own = own(Optional.of(known));
    boolean isNew = own.filter(hash -> lasting.contains(account, password, hash)).isEmpty();
    // The comparison puts the password back into the replicated cache, if it has expired there.
    CompletionStage<Boolean> isStored =
        isNew || taken.isOutdated(known.logins())
            ? CompletableFuture.completedStage(false)
            : taken
                .has(account, Optional.of(known.logins()), password, standing)
                .exceptionally(overload -> true);
    CompletionStage<Void> stored =
        isStored.thenCompose(
            isCurrent ->
                isCurrent
                    ? CompletableFuture.completedStage(null)
                    : taken.save(account, known.logins(), password, standing));
    return stored.thenRun(
        () ->
            own.ifPresent(
                hash -> {
                  absent.invalidate(account);
                  fresh.add(account, password, hash);
                  lasting.add(account, password, hash);
                }));
  }

  private CompletionStage<LdapResult> forget(
      AccountId account, Optional<Credentials> known, String password, Requester standing) {
    own(known).ifPresent(hash -> lasting.forget(account, password, hash));
    return taken
        .drop(account, known.map(Credentials::logins), password, standing)
        .thenApply(wasTaken -> wasTaken ? LdapResult.WRONG_NOW : LdapResult.WRONG);
  }

  /**
   * Whether the directory still has a user who comes with an app password. While it is silent, its
   * last answer to this node counts, or else yes.
   */
  CompletionStage<Boolean> hasUser(AccountId account, Requester standing) {
    if (present.getIfPresent(account) != null || isSilent()) {
      return CompletableFuture.completedStage(absent.getIfPresent(account) == null);
    }
    return ask(() -> directory.hasUser(account), standing)
        .handle(
            (isThere, failure) -> {
              if (failure == null && isThere) {
                present.put(account, true);
                absent.invalidate(account);
              } else if (failure == null) {
                absent.put(account, true);
              }
              return absent.getIfPresent(account) == null;
            });
  }

  private CompletionStage<Boolean> ask(LdapQuery question, Requester standing) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    turns.submit(
        standing,
        () -> {
          if (!answer.isDone()) {
            try {
              answer.complete(question.ask());
            } catch (LDAPException | RuntimeException | Error e) {
              answer.completeExceptionally(e);
            }
          }
        },
        () ->
            answer.completeExceptionally(
                new Refusal(Refusal.Code.UNAVAILABLE, "too many logins at once")));
    return answer
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete(
            (isRight, failure) -> {
              if (failure != null && !(failure instanceof Refusal)) {
                silent(failure);
              }
            });
  }

  private void silent(Throwable failure) {
    long now = nanoTime.getAsLong();
    if (silentUntil.getAndSet(now + OUTAGE_BACKOFF.toNanos()) - now <= 0) {
      Throwable cause = Stages.cause(failure);
      log.warn(
          "LDAP directory unavailable, only users with a cached recent login can log in: {}",
          cause.getMessage() == null ? "no response within " + timeout : cause.getMessage());
    }
  }
}
