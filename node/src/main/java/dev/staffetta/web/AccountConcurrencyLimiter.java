package dev.staffetta.web;

import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.AccountId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Limits how many requests of one kind an account may have in progress on this node. */
final class AccountConcurrencyLimiter {
  private final String limitName;
  private final int maxConcurrent;
  private final Map<AccountId, Integer> runningByAccount = new ConcurrentHashMap<>();

  /**
   * Creates the limiter.
   *
   * @param limitName the limit's name in the JMAP session object
   */
  AccountConcurrencyLimiter(String limitName, int maxConcurrent) {
    this.limitName = limitName;
    this.maxConcurrent = maxConcurrent;
  }

  /** Takes a slot until a request's response has left memory, or throws as {@link #acquire}. */
  void acquire(AccountId account, RequestMemory memory) {
    memory.onClose(acquire(account));
  }

  /**
   * Takes a slot, or throws {@link JmapRequestException} if the account is at its limit.
   *
   * @return releases the slot; idempotent
   */
  Runnable acquire(AccountId account) {
    if (runningByAccount.merge(account, 1, Integer::sum) > maxConcurrent) {
      release(account);
      throw JmapRequestException.limit(limitName, "at most " + maxConcurrent + " at a time");
    }
    AtomicBoolean isRunning = new AtomicBoolean(true);
    return () -> {
      if (isRunning.getAndSet(false)) {
        release(account);
      }
    };
  }

  private void release(AccountId account) {
    runningByAccount.computeIfPresent(account, (key, count) -> count == 1 ? null : count - 1);
  }
}
