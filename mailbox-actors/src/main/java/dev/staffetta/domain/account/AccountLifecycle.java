package dev.staffetta.domain.account;

import dev.staffetta.account.Account;
import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.AccountCommand;
import dev.staffetta.account.BulkAccountCreator;
import dev.staffetta.account.auth.CredentialTags;
import dev.staffetta.account.auth.SessionRevoker;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.account.password.PasswordVerifier;
import dev.staffetta.domain.alias.AliasIndex;
import dev.staffetta.domain.alias.AliasIndexMigration;
import dev.staffetta.domain.alias.DefaultPostmaster;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.entity.TwoStepChange;
import dev.staffetta.domain.recipient.AccountLookupCache;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.WebhookEvent;
import dev.staffetta.ports.AccountEvents;
import dev.staffetta.ports.SecurityNotices;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.store.erasure.Erasures;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** Creates and removes accounts, and sets their passwords. */
public record AccountLifecycle(
    DomainRequests domains,
    PasswordVerifier passwords,
    SessionRevoker revocations,
    BulkAccountCreator newAccounts,
    AccountRegistrar registrar,
    AccountRenamer renamer,
    AliasIndex index,
    AliasIndexMigration migration,
    DefaultPostmaster defaultPostmaster,
    ArchiveAccountGuard archive,
    AccountEvents events,
    SecurityNotices notices,
    Erasures erasures,
    Listener listener) {
  private static final int MAX_PASSWORD_LENGTH = 1024;

  /** Updates account data that is stored elsewhere. */
  public interface Listener {
    /** Deletes what was derived from the old password. Must be idempotent. */
    CompletionStage<Void> beforePasswordChange(AccountId account);

    /** Returns whether the account is to be kept for undelete. */
    CompletionStage<Boolean> beforeRemoval(AccountId account);
  }

  public CompletionStage<Void> add(AccountId account, String password) {
    ContentId operation = ContentId.random();
    return validate(account, () -> requirePassword(password))
        .thenCompose(valid -> passwords.hash(account, valid))
        .thenCompose(hash -> add(account, listed -> create(listed, operation, hash)));
  }

  public CompletionStage<Void> addWithFastHash(
      AccountId account, String password, OptionalLong quota) {
    return addWithHash(account, () -> PasswordHash.weak(requirePassword(password)), quota);
  }

  public CompletionStage<Void> addWithHash(
      AccountId account, Supplier<PasswordHash> parse, OptionalLong quota) {
    return validate(account, parse)
        .thenCompose(hash -> add(account, listed -> newAccounts.create(listed, hash, quota)));
  }

  public CompletionStage<Void> setPassword(
      AccountId account, String password, OptionalLong securityEpoch, boolean isHandover) {
    return validate(account, () -> requirePassword(password))
        .thenCompose(valid -> passwords.hash(account, valid))
        .thenCompose(
            hash ->
                listener
                    .beforePasswordChange(account)
                    .thenCompose(
                        done ->
                            notices.around(
                                account,
                                SecurityNotices.Kind.PASSWORD_CHANGED,
                                "",
                                () -> changePassword(account, hash, securityEpoch, isHandover))));
  }

  public CompletionStage<Void> remove(AccountId account) {
    return validate(account, () -> account)
        .thenCompose(archive::beforeAddressRelease)
        .thenCompose(allowed -> removeAndRevoke(account));
  }

  private CompletionStage<Void> removeAndRevoke(AccountId account) {
    return renamer
        .afterPendingRename(account)
        .thenCompose(
            valid ->
                listener
                    .beforeRemoval(valid)
                    .thenCompose(
                        isKept ->
                            events.around(
                                WebhookEvent.Type.ACCOUNT_REMOVED,
                                valid,
                                () -> remove(valid, isKept))))
        // Also after a timeout, since the removal continues in the background.
        .whenComplete(
            (done, failure) ->
                revocations.revoke(
                    account, failure == null ? LogoutReason.REMOVED : LogoutReason.REVOKED))
        .thenCompose(done -> AccountLookupCache.awaitLeaseExpiry())
        .thenCompose(expired -> erasures.tryFinish(account.key()));
  }

  public static boolean isValidPassword(String password) {
    return !password.isEmpty() && password.length() <= MAX_PASSWORD_LENGTH;
  }

  private CompletionStage<Void> add(
      AccountId account, Function<AccountId, CompletionStage<Boolean>> create) {
    return migration
        .ifComplete(() -> index.beforeCreation(account))
        .thenCompose(done -> registrar.listNew(account.address()))
        .thenCompose(
            listed ->
                TwoStepChange.run(
                    CompletableFuture.completedStage(listed.isNew()),
                    () -> create.apply(listed.account()),
                    new Refusal(
                        Refusal.Code.ALREADYEXISTS, "the account " + account + " exists already")));
  }

  private CompletionStage<Boolean> create(
      AccountId account, ContentId operation, PasswordHash hash) {
    return events.around(
        WebhookEvent.Type.ACCOUNT_CREATED,
        account,
        () ->
            ask(account, replyTo -> new AccountCommand.Create(operation, hash.toString(), replyTo)),
        isNew -> isNew);
  }

  private CompletionStage<Void> changePassword(
      AccountId account, PasswordHash hash, OptionalLong securityEpoch, boolean isHandover) {
    return events
        .around(
            WebhookEvent.Type.ACCOUNT_PASSWORD_CHANGED,
            account,
            () ->
                this.<Done>ask(
                    account,
                    replyTo ->
                        new AccountCommand.ChangePassword(
                            hash.toString(), Optional.empty(), securityEpoch, isHandover, replyTo)))
        .thenAccept(
            done ->
                revocations.revoke(
                    account,
                    isHandover ? CredentialTags.ofHolder() : CredentialTags.ofOwnPassword(),
                    LogoutReason.PASSWORD_CHANGED));
  }

  private CompletionStage<Void> remove(AccountId account, boolean isKept) {
    ContentId operation = ContentId.random();
    return defaultPostmaster
        .beforeAddressRelease(account, true)
        .thenCompose(recorded -> migration.ifComplete(() -> index.beforeRemoval(account)))
        .thenCompose(
            done ->
                TwoStepChange.run(
                    ask(
                        account,
                        replyTo ->
                            isKept
                                ? new AccountCommand.Retain(operation, replyTo)
                                : new AccountCommand.Remove(operation, replyTo)),
                    () ->
                        domains.ask(
                            account.domain(),
                            replyTo ->
                                new DomainCommand.RemoveAccount(
                                    account.localPart(), account.key(), replyTo)),
                    new Refusal(Refusal.Code.NONEXISTENT, "there is no account " + account)));
  }

  private static String requirePassword(String password) {
    if (!isValidPassword(password)) {
      throw new Refusal(
          Refusal.Code.CANNOT, "a password has 1 to " + MAX_PASSWORD_LENGTH + " characters");
    }
    return password;
  }

  private static <T> CompletionStage<T> validate(AccountId account, Supplier<T> input) {
    return TwoStepChange.validate(
        () -> {
          AccountAddressValidator.requireValid(account);
          return input.get();
        });
  }

  private <R> CompletionStage<R> ask(
      AccountId account, Function<ActorRef<EntityReply<R>>, AccountCommand> command) {
    return domains.shards().ask(domains.shards().entity(Account.TYPE, account.key()), command);
  }
}
