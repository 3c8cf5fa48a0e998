package dev.staffetta.account;

import dev.staffetta.ports.AccountId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Recent logins on all nodes: the addresses each user logs in from, and the accounts that are under
 * a brute-force attack. Unknown user names are tracked like real ones, so as not to reveal which
 * accounts exist. The least recently used entries are evicted first. Thread-safe.
 */
final class LoginHistory {
  /** From where somebody has not logged in for so long he is not known any more. */
  private static final Duration KNOWN_FOR = Duration.ofDays(30);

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
  private final Map<Pair, Visits> known = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<Pair, Fading> strangers = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<AccountId, Guesses> byAccount = new LinkedHashMap<>(16, 0.75f, true);

  private record Pair(AccountId account, String client) {}

  /** What is known of an account at a client from which its owner has logged in. */
  private final class Visits {
    private long lastRight = nanoTime.getAsLong();
    private final Fading failures = new Fading();
  }

  /** Failures at an account that come from where its owner is not known. */
  private final class Guesses {
    private final Fading failures = new Fading();
    private boolean isTold;
  }

  /** A number of which one is forgotten in each such time. */
  private final class Fading {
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
  synchronized boolean right(AccountId account, String client) {
    Pair pair = new Pair(account, client);
    Visits before = known.get(pair);
    long now = nanoTime.getAsLong();
    if (before != null && now - before.lastRight < KNOWN_FOR.toNanos() / 30) {
      return false;
    }
    known.computeIfAbsent(pair, key -> new Visits()).lastRight = now;
    trim(known, MAX_KNOWN);
    return true;
  }

  /** A password was wrong. */
  synchronized void wrong(AccountId account, String client) {
    boolean isKnown = isKnown(account, client);
    Pair pair = new Pair(account, client);
    Visits visits = known.get(pair);
    if (visits == null) {
      strangers.computeIfAbsent(pair, key -> new Fading()).add();
      trim(strangers, MAX_FAILED);
    } else {
      visits.failures.add();
    }
    if (!isKnown) {
      Guesses guesses = byAccount.computeIfAbsent(account, key -> new Guesses());
      // By half as many, so that a line is not told again and again where guessing goes on slowly.
      guesses.isTold &= guesses.failures.now() > mostFailures;
      guesses.failures.add();
      trim(byAccount, MAX_FAILED);
    }
  }

  private static void trim(Map<?, ?> map, int most) {
    if (map.size() > most) {
      map.remove(map.keySet().iterator().next());
    }
  }

  /** Whether the account's owner has logged in from there, and nobody guesses from there. */
  synchronized boolean isKnown(AccountId account, String client) {
    Visits visits = known.get(new Pair(account, client));
    return visits != null
        && nanoTime.getAsLong() - visits.lastRight < KNOWN_FOR.toNanos()
        && visits.failures.now() <= mostFailures;
  }

  /** Whether the account's owner has logged in from there, whoever else tries to. */
  synchronized boolean wasRight(AccountId account, String client) {
    return known.containsKey(new Pair(account, client));
  }

  /** Failures of late at this account from there. */
  synchronized int failures(AccountId account, String client) {
    Pair pair = new Pair(account, client);
    Visits visits = known.get(pair);
    Fading failures = visits == null ? strangers.get(pair) : visits.failures;
    return failures == null ? 0 : (int) Math.ceil(failures.now());
  }

  /** Failures of late at this account from where its owner is not known. */
  synchronized int guesses(AccountId account) {
    Guesses guesses = byAccount.get(account);
    return guesses == null ? 0 : (int) Math.ceil(guesses.failures.now());
  }

  /** Whether those are so many that somebody must be guessing. */
  synchronized boolean isGuessed(AccountId account) {
    return guesses(account) > 2 * mostFailures;
  }

  /** Whether it is to be told that somebody guesses: once, until that has stopped. */
  synchronized boolean mustTell(AccountId account) {
    if (!isGuessed(account) || byAccount.get(account).isTold) {
      return false;
    }
    told(account);
    return true;
  }

  /** Another node has told it. */
  synchronized void told(AccountId account) {
    Guesses guesses = byAccount.get(account);
    if (guesses != null) {
      guesses.isTold = true;
    }
  }

  /** At how many accounts somebody guesses. */
  synchronized long guessedAccounts() {
    return byAccount.values().stream()
        .filter(guesses -> guesses.failures.now() > 2 * mostFailures)
        .count();
  }
}
