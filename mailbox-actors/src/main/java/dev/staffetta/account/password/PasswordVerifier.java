package dev.staffetta.account.password;

import dev.staffetta.account.password.HashingQueue.Requester;
import dev.staffetta.config.AccountSettings.Passwords;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
 *
 * <p>Imported hashes that are much slower than new ones have separate threads and a separate queue,
 * in which domains take turns. So they delay no other login, whoever imported them.
 */
public final class PasswordVerifier implements AutoCloseable {
  /** A hash is slow if it costs more than this, and several times as much as a new one. */
  private static final Duration MIN_SLOW_COST = Duration.ofMillis(150);

  private static final int SLOW_FACTOR = 4;

  private final Passwords settings;
  private final ThreadPoolExecutor threads;
  private final HashingQueue turns;
  private final ThreadPoolExecutor slowThreads;
  private final HashingQueue slowTurns;
  private final PasswordCache cache;

  /** What a password is compared with where there is none: costs the same, and never fits. */
  private final PasswordHash nobody;

  public PasswordVerifier(Passwords settings) {
    this.settings = settings;
    this.cache = new PasswordCache(settings.cacheFor(), settings.cacheSize(), System::nanoTime);
    this.nobody = PasswordHash.of("", settings);
    this.threads = threads("password-", settings.threads());
    this.turns = new HashingQueue(settings.threads(), settings.queue(), threads);
    int slowAtOnce = Math.max(1, settings.threads() / 2);
    this.slowThreads = threads("password-slow-", slowAtOnce);
    this.slowTurns = new HashingQueue(slowAtOnce, settings.queue(), slowThreads);
  }

  private static ThreadPoolExecutor threads(String prefix, int count) {
    AtomicInteger number = new AtomicInteger();
    return new ThreadPoolExecutor(
        count,
        count,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        task -> {
          Thread thread = new Thread(task, prefix + number.incrementAndGet());
          thread.setDaemon(true);
          return thread;
        });
  }

  /** The passwords that were verified recently. */
  public PasswordCache cache() {
    return cache;
  }

  /** Hashes a new password. */
  public CompletionStage<PasswordHash> hash(String password) {
    return run(turns, Requester.OWN, () -> PasswordHash.of(password, settings));
  }

  /**
   * Hashes a verified password again, to replace an outdated hash. The cache entry of the old hash
   * does not match the new one, so this adds another.
   */
  public CompletionStage<PasswordHash> rehash(AccountId account, String password) {
    return hash(password)
        .thenApply(
            hash -> {
              cache.add(account, password, hash);
              return hash;
            });
  }

  /** Wraps a hash that is quick to try. */
  public CompletionStage<PasswordHash> wrap(SaltedDigest hash) {
    return run(turns, Requester.OWN, () -> hash.wrapped(settings));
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
    boolean isSlow =
        hash.filter(known -> isSlow(known, password.getBytes(StandardCharsets.UTF_8).length))
            .isPresent();
    return run(
        isSlow ? slowTurns : turns,
        isSlow
            ? new Requester(standing.hasFailed() ? 2 : 1, account.domain())
            : standing.forAccount(account),
        () -> {
          // A client that opens many connections at once needs only one hash.
          if (hash.isPresent() && cache.contains(account, password, hash.get())) {
            return true;
          }
          boolean isRight = hash.orElse(nobody).verify(password) && hash.isPresent();
          if (isRight) {
            cache.add(account, password, hash.get());
          } else if (hash.filter(SaltedDigest.class::isInstance).isPresent()) {
            var unused = nobody.verify(password);
          }
          return isRight;
        });
  }

  /** Whether another hash of the same password would be stronger than this one, or much faster. */
  public boolean isOutdated(PasswordHash hash) {
    return !hash.isAsGoodAs(settings) || isSlow(hash, 0);
  }

  private boolean isSlow(PasswordHash hash, int passwordBytes) {
    Duration cost = hash.cost(passwordBytes);
    return cost.compareTo(MIN_SLOW_COST) > 0
        && cost.compareTo(Argon2Hash.costOfNew(settings).multipliedBy(SLOW_FACTOR)) > 0;
  }

  private static <T> CompletionStage<T> run(
      HashingQueue queue, Requester standing, Supplier<T> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    queue.submit(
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
    slowThreads.shutdownNow();
  }
}
