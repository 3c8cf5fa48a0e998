package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.GetCredentials;
import dev.staffetta.account.LoginCommand.PageAnswer;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Directory.LastLogin;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.Shards;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** Reads and updates credentials in the account entities. Thread-safe. */
public final class StoredLogins {
  /** What nobody waits for is written when the client that has just logged in has what it wants. */
  private static final Duration LATER = Duration.ofSeconds(2);

  private final ActorSystem<?> system;
  private final Shards shards;

  public StoredLogins(ActorSystem<?> system, Shards shards) {
    this.system = system;
    this.shards = shards;
  }

  /** Refused with NONEXISTENT where there is no such account. */
  CompletionStage<Credentials> of(AccountId account) {
    return shards.ask(entity(account), GetCredentials::new);
  }

  /** When an account was used last; empty: that is not known. */
  public static CompletionStage<Optional<LastLogin>> last(Shards shards, AccountId account) {
    return shards
        .ask(shards.entity(Account.TYPE, account.address()), GetCredentials::new)
        .thenApply(known -> known.logins().last());
  }

  /** Empty: there is no such account. */
  CompletionStage<Optional<Credentials>> find(AccountId account) {
    return of(account)
        .handle(
            (known, failure) -> {
              if (failure == null) {
                return Optional.of(known);
              }
              Refusal refusal = Refusal.of(failure);
              if (refusal.code() == Refusal.Code.NONEXISTENT) {
                return Optional.empty();
              }
              throw refusal;
            });
  }

  /** Changes something. */
  CompletionStage<Done> change(
      AccountId account, Function<ActorRef<Answer<Done>>, AccountCommand> command) {
    return shards.ask(entity(account), command);
  }

  /** Lets a browser in, or says why not. */
  CompletionStage<PageAnswer> openPage(
      AccountId account, Function<ActorRef<Answer<PageAnswer>>, AccountCommand> command) {
    return shards.ask(entity(account), command);
  }

  /** Changes something that nobody waits for: what does not work now works after a later login. */
  void changeLater(AccountId account, Function<ActorRef<Answer<Done>>, AccountCommand> command) {
    var unused =
        CompletableFuture.supplyAsync(
                () -> change(account, command),
                CompletableFuture.delayedExecutor(
                    LATER.toMillis(), TimeUnit.MILLISECONDS, system.executionContext()::execute))
            .thenCompose(changed -> changed)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    system.log().debug("{} does not remember a login", account, failure);
                  }
                });
  }

  /** Keeps a password by a better hash; nobody waits for that either. */
  void renew(AccountId account, PasswordHash old, CompletionStage<PasswordHash> better) {
    var unused =
        better
            .thenCompose(
                hash ->
                    shards.<AccountCommand, Done>ask(
                        entity(account),
                        replyTo ->
                            new AccountCommand.ChangePassword(
                                hash.toString(), Optional.of(old.toString()), replyTo)))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    system.log().debug("the password of {} is not hashed anew", account, failure);
                  }
                });
  }

  private EntityRef<AccountCommand> entity(AccountId account) {
    return shards.entity(Account.TYPE, account.address());
  }
}
