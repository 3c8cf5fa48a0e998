package dev.staffetta.account.auth;

import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Recent logins on all nodes: the addresses each user logs in from, and the accounts that are under
 * a brute-force attack. Unknown user names are tracked like real ones, so as not to reveal which
 * accounts exist. The least recently used entries are evicted first. Thread-safe.
 */
final class LoginHistory {
  /** From where somebody has not logged in for so long he is not known any more. */
  private static final Duration KNOWN_CLIENT_TTL = Duration.ofDays(30);

  /** Many people with several devices each. */
  private static final int MAX_KNOWN = 50_000;

  private static final int MAX_FAILED = 10_000;

  private final int mostFailures;
  private final long forgetNanos;
  private final LongSupplier nanoTime;

  /**
   * From where owners come. Only who logs in gets in here: made-up names make nobody forgotten.
   * Guarded by this, as the next two.
   */
  private final Map<AccountAndClient, KnownClient> known = lruMap(MAX_KNOWN);

  private final Map<AccountAndClient, DecayingCounter> unknownClients = lruMap(MAX_FAILED);
  private final Map<AccountId, UnknownClientFailures> byAccount = lruMap(MAX_FAILED);

  private record AccountAndClient(AccountId account, String client) {}

  /** What is known of an account at a client from which its owner has logged in. */
  private final class KnownClient {
    private long lastRight = nanoTime.getAsLong();
    private final DecayingCounter failures = new DecayingCounter();
  }

  /** Failures at an account that come from where its owner is not known. */
  private final class UnknownClientFailures {
    private final DecayingCounter failures = new DecayingCounter();
    private boolean isTold;
  }

  /** A number of which one is forgotten in each such time. */
  private final class DecayingCounter {
    private double count;
    private long since = nanoTime.getAsLong();

    private double now() {
      long now = nanoTime.getAsLong();
      count = Math.max(0, count - (now - since) / (double) forgetNanos);
      since = now;
      return count;
    }

    private void add() {
      count = now() + 1;
    }
  }

  /**
   * @param mostFailures of late that cost nothing
   * @param forget one failure in this time
   */
  LoginHistory(int mostFailures, Duration forget, LongSupplier nanoTime) {
    this.mostFailures = mostFailures;
    this.forgetNanos = forget.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Somebody logged in; whether that is news for other nodes. */
  synchronized boolean recordSuccess(AccountId account, String client) {
    AccountAndClient pair = new AccountAndClient(account, client);
    KnownClient before = known.get(pair);
    long now = nanoTime.getAsLong();
    if (before != null && now - before.lastRight < KNOWN_CLIENT_TTL.toNanos() / 30) {
      return false;
    }
    known.computeIfAbsent(pair, key -> new KnownClient()).lastRight = now;
    return true;
  }

  /** A password was wrong. */
  synchronized void recordFailure(AccountId account, String client) {
    boolean isKnown = isKnown(account, client);
    AccountAndClient pair = new AccountAndClient(account, client);
    KnownClient visits = known.get(pair);
    if (visits == null) {
      unknownClients.computeIfAbsent(pair, key -> new DecayingCounter()).add();
    } else {
      visits.failures.add();
    }
    if (!isKnown) {
      UnknownClientFailures guesses =
          byAccount.computeIfAbsent(account, key -> new UnknownClientFailures());
      // By half as many, so that a line is not told again and again where guessing goes on slowly.
      guesses.isTold &= guesses.failures.now() > mostFailures;
      guesses.failures.add();
    }
  }

  private static <K, V> Map<K, V> lruMap(int maximumSize) {
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .maximumSize(maximumSize)
        .<K, V>build()
        .asMap();
  }

  /** Whether the account's owner has logged in from there, and nobody guesses from there. */
  synchronized boolean isKnown(AccountId account, String client) {
    KnownClient visits = known.get(new AccountAndClient(account, client));
    return visits != null
        && nanoTime.getAsLong() - visits.lastRight < KNOWN_CLIENT_TTL.toNanos()
        && visits.failures.now() <= mostFailures;
  }

  /** Whether the account's owner has logged in from there, whoever else tries to. */
  synchronized boolean hasLoggedIn(AccountId account, String client) {
    return known.containsKey(new AccountAndClient(account, client));
  }

  /** Failures of late at this account from there. */
  synchronized int failures(AccountId account, String client) {
    AccountAndClient pair = new AccountAndClient(account, client);
    KnownClient visits = known.get(pair);
    DecayingCounter failures = visits == null ? unknownClients.get(pair) : visits.failures;
    return failures == null ? 0 : (int) Math.ceil(failures.now());
  }

  /** Failures of late at this account from where its owner is not known. */
  synchronized int unknownClientFailures(AccountId account) {
    UnknownClientFailures guesses = byAccount.get(account);
    return guesses == null ? 0 : (int) Math.ceil(guesses.failures.now());
  }

  /** Whether those are so many that somebody must be guessing. */
  synchronized boolean isUnderAttack(AccountId account) {
    return unknownClientFailures(account) > 2 * mostFailures;
  }

  /** Whether it is to be told that somebody guesses: once, until that has stopped. */
  synchronized boolean shouldReportAttack(AccountId account) {
    if (!isUnderAttack(account) || byAccount.get(account).isTold) {
      return false;
    }
    markAttackReported(account);
    return true;
  }

  /** Another node has told it. */
  synchronized void markAttackReported(AccountId account) {
    UnknownClientFailures guesses = byAccount.get(account);
    if (guesses != null) {
      guesses.isTold = true;
    }
  }

  /** At how many accounts somebody guesses. */
  synchronized long accountsUnderAttack() {
    return byAccount.values().stream()
        .filter(guesses -> guesses.failures.now() > 2 * mostFailures)
        .count();
  }
}
