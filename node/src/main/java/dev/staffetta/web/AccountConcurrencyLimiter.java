package dev.staffetta.web;

import dev.staffetta.jmap.JmapRequestException;
import dev.staffetta.model.AccountId;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** Limits how many requests of one kind an account may have in progress on this node. */
final class AccountConcurrencyLimiter {
  private final String limit;
  private final int most;
  private final Map<AccountId, Integer> running = new ConcurrentHashMap<>();

  /**
   * None is running.
   *
   * @param limit as the session object names it
   */
  AccountConcurrencyLimiter(String limit, int most) {
    this.limit = limit;
    this.most = most;
  }

  /** Does one more, or refuses with {@link JmapRequestException}. */
  <T> CompletionStage<T> run(AccountId account, Supplier<CompletionStage<T>> request) {
    return run(account, taken -> request.get().whenComplete((answer, failure) -> taken.run()));
  }

  /**
   * The same, for what counts longer than it takes.
   *
   * @param request is given what says that its answer is no longer in memory; may be run twice, and
   *     need not be where there is no answer
   */
  <T> CompletionStage<T> run(AccountId account, Function<Runnable, CompletionStage<T>> request) {
    if (running.merge(account, 1, Integer::sum) > most) {
      leave(account);
      throw JmapRequestException.limit(limit, "at most " + most + " at a time");
    }
    AtomicBoolean isRunning = new AtomicBoolean(true);
    Runnable taken =
        () -> {
          if (isRunning.getAndSet(false)) {
            leave(account);
          }
        };
    try {
      return request
          .apply(taken)
          .whenComplete(
              (answer, failure) -> {
                if (failure != null) {
                  taken.run();
                }
              });
    } catch (RuntimeException e) {
      taken.run();
      throw e;
    }
  }

  private void leave(AccountId account) {
    running.computeIfPresent(account, (key, count) -> count == 1 ? null : count - 1);
  }
}
