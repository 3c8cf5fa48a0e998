package dev.staffetta.account;

import dev.staffetta.account.HashingTurns.Standing;
import dev.staffetta.config.AccountSettings.Throttle;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Refusal;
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
final class LoginGate {
  private final ActorSystem<?> system;
  private final Throttle settings;
  private final LoginThrottle throttle;
  private final SharedLoginHistory history;

  LoginGate(ActorSystem<?> system, Throttle settings, MeterRegistry meters) {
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
  <T> CompletionStage<T> pass(
      Optional<AccountId> account, InetAddress client, Supplier<CompletionStage<T>> attempt) {
    String from = LoginThrottle.range(client);
    if (account.filter(named -> history.now().isKnown(named, from)).isPresent()) {
      // Whoever else fails, at this address or at this account, does not keep its owner out.
      return attempt.get();
    }
    Optional<Duration> delay =
        throttle.admit(client, account.filter(history.now()::isGuessed).isPresent());
    if (delay.isEmpty() && account.filter(named -> history.now().wasRight(named, from)).isEmpty()) {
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
              delay.ifPresent(counted -> throttle.waited(client));
              return attempt.get();
            },
            afterDelay)
        .thenCompose(made -> made);
  }

  /** Somebody did not know what opens the account. */
  void failed(Optional<AccountId> account, InetAddress client) {
    throttle.failed(client);
    account.ifPresent(named -> history.wrong(named, LoginThrottle.range(client)));
  }

  /** The account's owner has logged in. */
  void passed(AccountId account, InetAddress client) {
    history.right(account, LoginThrottle.range(client));
  }

  /**
   * Those an account is known from go first; then those who have not failed, at an account where
   * nobody has; then the others, by how often they failed.
   */
  Standing standing(Optional<AccountId> account, InetAddress client) {
    LoginHistory now = history.now();
    String from = LoginThrottle.range(client);
    if (account.filter(named -> now.isKnown(named, from)).isPresent()) {
      return new Standing(0, from);
    }
    // Many come from the machine's own address: there each counts for himself.
    boolean isShared = LoginThrottle.isShared(client);
    int failures =
        isShared
            ? account.map(named -> now.failures(named, from)).orElse(1)
            : throttle.failures(client);
    boolean isUntouched = account.filter(named -> now.guesses(named) == 0).isPresent();
    return new Standing(
        failures == 0 && isUntouched ? 1 : 2 + failures,
        isShared ? from + account.map(AccountId::address).orElse("") : from);
  }
}
