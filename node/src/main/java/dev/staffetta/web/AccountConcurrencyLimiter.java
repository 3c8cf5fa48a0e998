package dev.staffetta.web;

import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.AccountId;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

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

  /**
   * Runs a request, or refuses it with {@link JmapRequestException} if the account is at its limit.
   */
  <T> CompletionStage<T> run(AccountId account, Supplier<CompletionStage<T>> request) {
    return run(
        account, releaseSlot -> request.get().whenComplete((answer, failure) -> releaseSlot.run()));
  }

  /** Takes a slot until a request's response has left memory, or throws as {@link #acquire}. */
  void acquire(AccountId account, RequestMemory memory) {
    memory.onClose(acquire(account));
  }

  /**
   * Runs a request that keeps its slot until it gives it back.
   *
   * @param request receives the callback that releases the slot; the callback may be run twice, and
   *     need not be run if the request fails
   */
  <T> CompletionStage<T> run(AccountId account, Function<Runnable, CompletionStage<T>> request) {
    Runnable releaseSlot = acquire(account);
    try {
      return request
          .apply(releaseSlot)
          .whenComplete(
              (answer, failure) -> {
                if (failure != null) {
                  releaseSlot.run();
                }
              });
    } catch (RuntimeException e) {
      releaseSlot.run();
      throw e;
    }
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
