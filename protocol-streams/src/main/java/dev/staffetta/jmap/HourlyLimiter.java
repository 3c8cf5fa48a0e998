package dev.staffetta.jmap;

import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits how much of something, such as uploaded bytes, each account may use in an hour. Counted in
 * memory, so the counts are lost when a node restarts.
 *
 * <p>Thread-safe: each method holds the lock briefly.
 */
public final class HourlyLimiter {
  private static final long PERIOD = Duration.ofHours(1).toNanos();

  private final long most;
  private final LongSupplier nanoTime;

  /** Of this period, and of the one before, which counts until this one is over. */
  private Map<AccountId, Long> now = new HashMap<>();

  private Map<AccountId, Long> before = new HashMap<>();
  private long begin;

  /** With this amount for each account in an hour. */
  public HourlyLimiter(long most) {
    this(most, System::nanoTime);
  }

  HourlyLimiter(long most, LongSupplier nanoTime) {
    this.most = most;
    this.nanoTime = nanoTime;
    this.begin = nanoTime.getAsLong();
  }

  /** Counts an amount, if there is room for it. */
  public synchronized boolean tryAcquire(AccountId account, long amount) {
    long passed = nanoTime.getAsLong() - begin;
    if (passed >= PERIOD) {
      before = passed < 2 * PERIOD ? now : new HashMap<>();
      now = new HashMap<>();
      begin = nanoTime.getAsLong();
    }
    long already = now.getOrDefault(account, 0L);
    if (already + before.getOrDefault(account, 0L) + amount > most) {
      return false;
    }
    now.put(account, already + amount);
    return true;
  }
}
