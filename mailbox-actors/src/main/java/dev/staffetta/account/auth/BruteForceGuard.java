package dev.staffetta.account.auth;

import dev.staffetta.account.password.HashingQueue.Requester;
import dev.staffetta.config.AccountSettings.Throttle;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Decides, for all protocols, which login attempts proceed now and which must wait, so that
 * brute-force attempts do not lock out an account's owner. Thread-safe.
 */
final class BruteForceGuard {
  private final ActorSystem<?> system;
  private final Throttle settings;
  private final LoginThrottle throttle;
  private final SharedLoginHistory history;

  BruteForceGuard(ActorSystem<?> system, Throttle settings, MeterRegistry meters) {
    this.system = system;
    this.settings = settings;
    this.throttle = new LoginThrottle(settings, System::nanoTime);
    this.history = new SharedLoginHistory(system, settings, meters);
  }

  /**
   * Makes an attempt when it may be made.
   *
   * @param account that it is for; empty: no account could have such a name
   * @return fails with {@link Refusal.Code#UNAVAILABLE} where too many wait
   */
  <T> CompletionStage<T> attempt(
      Optional<AccountId> account, InetAddress client, Supplier<CompletionStage<T>> attempt) {
    String from = LoginThrottle.range(client);
    if (account.filter(named -> history.current().isKnown(named, from)).isPresent()) {
      // Whoever else fails, at this address or at this account, does not keep its owner out.
      return attempt.get();
    }
    Optional<Duration> delay =
        throttle.admit(client, account.filter(history.current()::isUnderAttack).isPresent());
    if (delay.isEmpty()
        && account.filter(named -> history.current().hasLoggedIn(named, from)).isEmpty()) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.UNAVAILABLE, "too many failed logins from your address, wait a while"));
    }
    if (delay.filter(Duration::isZero).isPresent()) {
      return attempt.get();
    }
    Executor afterDelay =
        CompletableFuture.delayedExecutor(
            delay.orElse(settings.delay()).toMillis(),
            TimeUnit.MILLISECONDS,
            system.executionContext()::execute);
    return CompletableFuture.supplyAsync(
            () -> {
              delay.ifPresent(counted -> throttle.finishWait(client));
              return attempt.get();
            },
            afterDelay)
        .thenCompose(made -> made);
  }

  /** Somebody did not know what opens the account. */
  void recordFailure(Optional<AccountId> account, InetAddress client) {
    throttle.recordFailure(client);
    account.ifPresent(named -> history.recordFailure(named, LoginThrottle.range(client)));
  }

  /** The account's owner has logged in. */
  void recordSuccess(AccountId account, InetAddress client) {
    history.recordSuccess(account, LoginThrottle.range(client));
  }

  /**
   * Those an account is known from go first; then those who have not failed, at an account where
   * nobody has; then the others, by how often they failed.
   */
  Requester hashingPriority(Optional<AccountId> account, InetAddress client) {
    LoginHistory now = history.current();
    String from = LoginThrottle.range(client);
    if (account.filter(named -> now.isKnown(named, from)).isPresent()) {
      return new Requester(0, from);
    }
    // Many come from the machine's own address: there each counts for himself.
    boolean isShared = LoginThrottle.isShared(client);
    int failures =
        isShared
            ? account.map(named -> now.failures(named, from)).orElse(1)
            : throttle.failures(client);
    boolean isUntouched =
        account.filter(named -> now.unknownClientFailures(named) == 0).isPresent();
    return new Requester(
        failures == 0 && isUntouched ? 1 : 2 + failures,
        isShared ? from + account.map(AccountId::address).orElse("") : from);
  }
}
