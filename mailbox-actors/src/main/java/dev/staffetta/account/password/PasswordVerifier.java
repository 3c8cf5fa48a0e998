package dev.staffetta.account.password;

import dev.staffetta.account.password.HashingQueue.Requester;
import dev.staffetta.config.AccountSettings.Passwords;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Hashes and verifies passwords on its own threads. The settings limit the number of concurrent
 * hashes, since each takes tens of megabytes, and the number of queued ones. Thread-safe.
 */
public final class PasswordVerifier implements AutoCloseable {
  private final Passwords settings;
  private final ThreadPoolExecutor threads;
  private final HashingQueue turns;
  private final PasswordCache cache;

  /** What a password is compared with where there is none: costs the same, and never fits. */
  private final PasswordHash nobody;

  public PasswordVerifier(Passwords settings) {
    this.settings = settings;
    this.cache = new PasswordCache(settings.cacheFor(), settings.cacheSize(), System::nanoTime);
    this.nobody = PasswordHash.of("", settings);
    AtomicInteger number = new AtomicInteger();
    this.threads =
        new ThreadPoolExecutor(
            settings.threads(),
            settings.threads(),
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              Thread thread = new Thread(task, "password-" + number.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            });
    this.turns = new HashingQueue(settings.threads(), settings.queue(), threads);
  }

  /** Hashes a new password. */
  public CompletionStage<PasswordHash> hash(String password) {
    return run(Requester.OWN, () -> PasswordHash.of(password, settings));
  }

  /** Wraps a hash that is quick to try. */
  public CompletionStage<PasswordHash> wrap(SaltedDigest hash) {
    return run(Requester.OWN, () -> hash.wrapped(settings));
  }

  /** Whether something is hashed, or waits to be, for anybody but those who guess. */
  public boolean isBusy() {
    return turns.isBusy();
  }

  /**
   * Whether this is the account's password. One that is wrong takes as long as where there is no
   * such account, unless the account has a slow hash from elsewhere.
   *
   * @param hash empty: there is no such account
   */
  CompletionStage<Boolean> verify(AccountId account, Optional<PasswordHash> hash, String password) {
    return verify(account, hash, password, Requester.OWN);
  }

  /**
   * The same, for somebody who may have to wait for others.
   *
   * @param standing whose turn it is when
   */
  public CompletionStage<Boolean> verify(
      AccountId account, Optional<PasswordHash> hash, String password, Requester standing) {
    if (hash.isPresent() && cache.contains(account, password, hash.get())) {
      return CompletableFuture.completedStage(true);
    }
    return run(
        standing,
        () -> {
          boolean isRight = hash.orElse(nobody).verify(password) && hash.isPresent();
          if (isRight) {
            cache.add(account, password, hash.get());
          } else if (hash.filter(SaltedDigest.class::isInstance).isPresent()) {
            var unused = nobody.verify(password);
          }
          return isRight;
        });
  }

  /** Whether another hash of the same password would be better than this one. */
  public boolean isOutdated(PasswordHash hash) {
    return !hash.isAsGoodAs(settings);
  }

  private <T> CompletionStage<T> run(Requester standing, Supplier<T> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    turns.submit(
        standing,
        () -> {
          try {
            answer.complete(work.get());
          } catch (RuntimeException | Error failure) {
            answer.completeExceptionally(failure);
          }
        },
        () ->
            answer.completeExceptionally(
                new Refusal(Refusal.Code.UNAVAILABLE, "too many logins at once, try again later")));
    return answer;
  }

  /** Hashes run, for tests: both a wrong password and an unknown user cost one. */
  long hashesRun() {
    return threads.getCompletedTaskCount();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
