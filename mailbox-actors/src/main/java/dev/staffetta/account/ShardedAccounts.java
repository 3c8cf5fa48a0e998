package dev.staffetta.account;

import dev.staffetta.account.Entrance.Identified;
import dev.staffetta.account.Entrance.Visitor;
import dev.staffetta.account.LoginCommand.NoteLogin;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Shards;
import java.net.InetAddress;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** {@link Accounts} over the {@link Account} entities, for one protocol. */
public final class ShardedAccounts implements Accounts {

  private final MailProtocol protocol;
  private final ActorSystem<?> system;
  private final Shards shards;
  private final Shards.Patience patience;
  private final Entrance entrance;
  private final StoredLogins stored;
  private final Clock clock;

  public ShardedAccounts(
      MailProtocol protocol,
      ActorSystem<?> system,
      Shards shards,
      Shards.Patience patience,
      Entrance entrance,
      StoredLogins stored,
      Clock clock) {
    this.protocol = protocol;
    this.system = system;
    this.shards = shards;
    this.patience = patience;
    this.entrance = entrance;
    this.stored = stored;
    this.clock = clock;
  }

  @Override
  public CompletionStage<Admission> authenticate(
      String user, String password, InetAddress client, Runnable end) {
    Visitor visitor = entrance.visitor(user, client);
    return entrance
        .attempt(visitor, () -> admitted(visitor, password, end))
        .thenApply(
            admission -> {
              Entrance.logIn(admission.account(), client);
              return admission;
            });
  }

  private CompletionStage<Admission> admitted(Visitor visitor, String password, Runnable end) {
    return entrance
        .identify(visitor, password)
        .thenCompose(
            who ->
                entrance
                    .admit(
                        who.account(), visitor.client(), means(who), who.lasts(), who.began(), end)
                    .<CompletionStage<Admission>>map(
                        admission -> {
                          note(who);
                          return CompletableFuture.completedStage(
                              who.appPassword()
                                  .map(app -> admission.limitedTo(app.opens()))
                                  .orElse(admission)
                                  .withCredential(credentialId(who, password)));
                        })
                    .orElseGet(() -> admitted(visitor, password, end)));
  }

  private static String credentialId(Identified who, String password) {
    return who.appPassword().isPresent()
        ? CredentialIds.ofAppPassword(RandomSecret.digestOfLetters(password))
        : Admission.OWN_PASSWORD;
  }

  /** By what somebody comes; refused where that does not open this protocol. */
  private Set<String> means(Identified who) {
    Optional<AppPassword> used = who.appPassword();
    if (used.isPresent()) {
      if (!used.get().opens().contains(protocol)) {
        throw new Refusal(
            Refusal.Code.NOPERM, "this app password is for other protocols than " + protocol);
      }
      return LoginMeans.appPassword(used.get().name());
    }
    if (who.credentials().logins().wantsCode()) {
      throw new Refusal(
          Refusal.Code.NOPERM,
          "the account has a second factor: " + protocol + " wants an app password");
    }
    return LoginMeans.password();
  }

  /** Remembers that the account was used; nobody waits for it. */
  private void note(Identified who) {
    Logins before = who.credentials().logins();
    Optional<String> appPassword = who.appPassword().map(AppPassword::name);
    if (!before.after(protocol, appPassword, clock.instant()).equals(before)) {
      stored.changeLater(who.account(), replyTo -> new NoteLogin(protocol, appPassword, replyTo));
    }
  }

  @Override
  public CompletionStage<Set<String>> validCredentials(AccountId account) {
    return stored.of(account).thenApply(known -> CredentialIds.of(known.logins(), clock.instant()));
  }

  @Override
  public CompletionStage<MaildropLock> lockMaildrop(AccountId account) {
    CompletableFuture<MaildropLock> locked = new CompletableFuture<>();
    system.systemActorOf(
        MaildropLease.create(entity(account), locked, patience),
        "maildrop-" + UUID.randomUUID(),
        Props.empty());
    return locked;
  }

  @Override
  public CompletionStage<Void> countRecipient(AccountId account) {
    return shards
        .<AccountCommand, Done>ask(
            entity(account), replyTo -> new AccountCommand.CountRecipients(1, replyTo))
        .thenAccept(counted -> {});
  }

  private EntityRef<AccountCommand> entity(AccountId account) {
    return shards.entity(Account.TYPE, account.address());
  }
}
