package dev.staffetta.jmap;

import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits how much each account has uploaded recently, since an upload occupies the store for an
 * hour whether or not it is used. Counted in memory, so the counts are lost when a node restarts.
 *
 * <p>Thread-safe: each method holds the lock briefly.
 */
final class UploadQuotaLimiter {
  private static final long PERIOD = Duration.ofHours(1).toNanos();

  private final long most;
  private final LongSupplier nanoTime;

  /** Of this period, and of the one before, which counts until this one is over. */
  private Map<AccountId, Long> now = new HashMap<>();

  private Map<AccountId, Long> before = new HashMap<>();
  private long begin;

  /** With so many bytes for each account in an hour. */
  UploadQuotaLimiter(long most) {
    this(most, System::nanoTime);
  }

  UploadQuotaLimiter(long most, LongSupplier nanoTime) {
    this.most = most;
    this.nanoTime = nanoTime;
    this.begin = nanoTime.getAsLong();
  }

  /** Counts an upload, if there is room for it. */
  synchronized boolean tryAcquire(AccountId account, long bytes) {
    long passed = nanoTime.getAsLong() - begin;
    if (passed >= PERIOD) {
      before = passed < 2 * PERIOD ? now : new HashMap<>();
      now = new HashMap<>();
      begin = nanoTime.getAsLong();
    }
    long already = now.getOrDefault(account, 0L);
    if (already + before.getOrDefault(account, 0L) + bytes > most) {
      return false;
    }
    now.put(account, already + bytes);
    return true;
  }
}
