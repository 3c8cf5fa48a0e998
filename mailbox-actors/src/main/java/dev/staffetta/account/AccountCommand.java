package dev.staffetta.account;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.account.AccountState.MailboxTask;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for an account entity. */
public sealed interface AccountCommand extends EntityMessage
    permits AccountCommand.Change,
        AccountCommand.Read,
        AccountCommand.CountRecipients,
        AccountCommand.TaskFailed,
        AccountCommand.TaskWaitExpired,
        AccountCommand.StoreChecked,
        AccountCommand.Signal,
        LoginCommand {

  /**
   * A command that may change the account.
   *
   * @param <R> what is answered
   */
  sealed interface Change<R>
      extends AccountCommand, EntityCommand<AccountState, AccountChange, AccountContext, R> {}

  /**
   * A change that must not be made twice: it has an id, and one that is sent again is answered as
   * the first was.
   */
  sealed interface Deduplicated<R> extends Change<R> {
    ContentId operation();

    /** The first time. */
    CommandDecision<AccountChange, R> decideFirst(AccountState state, AccountContext context);

    /**
     * Any other time.
     *
     * @param number of the mailbox that the first made; 0: none
     */
    CommandDecision<AccountChange, R> repeat(AccountState state, long number);

    @Override
    default CommandDecision<AccountChange, R> decide(AccountState state, AccountContext context) {
      Optional<Long> before = state.operations().find(operation());
      if (before.isPresent()) {
        return repeat(state, before.get());
      }
      CommandDecision<AccountChange, R> first = decideFirst(state, context);
      if (first.changes().isEmpty()) {
        return first;
      }
      List<AccountChange> changes = new ArrayList<>(first.changes());
      changes.add(
          new AccountChange.OperationDone(
              operation(), FolderDecisions.createdMailboxNumber(first.changes())));
      return new CommandDecision<>(changes, first.answer());
    }
  }

  /**
   * Makes the account with its first folders.
   *
   * @param passwordHash a PHC string
   * @param replyTo hears whether it is new
   */
  record Create(ContentId operation, String passwordHash, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated<Boolean> {
    @Override
    public CommandDecision<AccountChange, Boolean> decideFirst(
        AccountState state, AccountContext context) {
      return AccountDecisions.create(state, this, context);
    }

    @Override
    public CommandDecision<AccountChange, Boolean> repeat(AccountState state, long number) {
      return CommandDecision.answer(true);
    }
  }

  /**
   * Gives it another password.
   *
   * @param passwordHash as {@link dev.staffetta.account.password.PasswordHash} reads it
   * @param insteadOf only where this is still the hash; empty: whatever it is
   */
  record ChangePassword(
      String passwordHash, Optional<String> insteadOf, ActorRef<EntityReply<Done>> replyTo)
      implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.changePassword(state, this, context);
    }

    @Override
    public boolean beginsWrite() {
      return true;
    }
  }

  /**
   * Gives it a quota.
   *
   * @param octets empty: what the settings say
   */
  record SetQuota(OptionalLong octets, ActorRef<EntityReply<Done>> replyTo)
      implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.setQuota(state, this);
    }
  }

  /** Removes the account; answered, with whether it was there, when nothing of its mail is left. */
  record Remove(ContentId operation, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated<Boolean> {
    @Override
    public CommandDecision<AccountChange, Boolean> decideFirst(
        AccountState state, AccountContext context) {
      return AccountDecisions.remove(state, context);
    }

    @Override
    public CommandDecision<AccountChange, Boolean> repeat(AccountState state, long number) {
      return AccountDecisions.removeAgain(state);
    }

    @Override
    public boolean beginsWrite() {
      return true;
    }
  }

  /** Removes the account but keeps all of it; answered with whether it was active. */
  record Retain(ContentId operation, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated<Boolean> {
    @Override
    public CommandDecision<AccountChange, Boolean> decideFirst(
        AccountState state, AccountContext context) {
      return AccountDecisions.retain(state);
    }

    @Override
    public CommandDecision<AccountChange, Boolean> repeat(AccountState state, long number) {
      return CommandDecision.answer(true);
    }
  }

  /** Makes a retained account active again. */
  record Reinstate(ActorRef<EntityReply<Done>> replyTo) implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.reinstate(state, context);
    }
  }

  /** Ends the retention of an account; its mailboxes are deleted after the answer. */
  record Erase(ActorRef<EntityReply<Done>> replyTo) implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.erase(state);
    }
  }

  /** RFC 9051 6.3.4. */
  record CreateFolder(
      ContentId operation,
      String name,
      Optional<SpecialUse> use,
      ActorRef<EntityReply<MailboxId>> replyTo)
      implements Deduplicated<MailboxId> {
    @Override
    public CommandDecision<AccountChange, MailboxId> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.createFolder(state, this, context);
    }

    @Override
    public CommandDecision<AccountChange, MailboxId> repeat(AccountState state, long number) {
      return CommandDecision.answer(new MailboxId(state.id(), number));
    }
  }

  /** What takes a folder away; answered when the messages of its mailbox are gone, or soon. */
  sealed interface FolderDeletion extends Deduplicated<Done> {
    @Override
    default CommandDecision<AccountChange, Done> repeat(AccountState state, long number) {
      return CommandDecision.answer(Done.getInstance());
    }
  }

  /** RFC 9051 6.3.5. */
  record DeleteFolder(ContentId operation, String name, ActorRef<EntityReply<Done>> replyTo)
      implements FolderDeletion {
    @Override
    public CommandDecision<AccountChange, Done> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.deleteFolder(state, this);
    }
  }

  /**
   * RFC 8621 2.5: a mailbox is meant by its number, and a name by having none.
   *
   * @param mailbox its number; empty: a mere name
   */
  record DestroyFolder(
      ContentId operation, OptionalLong mailbox, String name, ActorRef<EntityReply<Done>> replyTo)
      implements FolderDeletion {
    @Override
    public CommandDecision<AccountChange, Done> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.destroyFolder(state, this);
    }
  }

  /** RFC 9051 6.3.6; INBOX's is answered when its messages have moved. */
  record RenameFolder(
      ContentId operation, String from, String to, ActorRef<EntityReply<Done>> replyTo)
      implements Deduplicated<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.renameFolder(state, this, context);
    }

    @Override
    public CommandDecision<AccountChange, Done> repeat(AccountState state, long number) {
      return FolderDecisions.renameAgain(state, number);
    }
  }

  /** RFC 8620 5.3: two folders get each other's name. */
  @JsonTypeName("AccountCommand.ExchangeFolders")
  record SwapFolderNames(
      ContentId operation, String one, String other, ActorRef<EntityReply<Done>> replyTo)
      implements Deduplicated<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.exchangeFolders(state, this, context);
    }

    @Override
    public CommandDecision<AccountChange, Done> repeat(AccountState state, long number) {
      return CommandDecision.answer(Done.getInstance());
    }
  }

  /** RFC 8621 2: a folder's role, and its place among its siblings. */
  record ArrangeFolder(
      String name,
      Optional<SpecialUse> use,
      OptionalInt sortOrder,
      ActorRef<EntityReply<Done>> replyTo)
      implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.arrangeFolder(state, this);
    }
  }

  /** RFC 9051 6.3.7. */
  record Subscribe(String name, ActorRef<EntityReply<Done>> replyTo) implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.subscribe(state, this, context);
    }
  }

  /** RFC 9051 6.3.8. */
  record Unsubscribe(String name, ActorRef<EntityReply<Done>> replyTo) implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.unsubscribe(state, this);
    }
  }

  /** A mailbox did what was asked of it. */
  record FinishTask(MailboxTask chore, ActorRef<EntityReply<Done>> replyTo)
      implements Change<Done>, LocalOnly {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.finishTask(state, this);
    }
  }

  /**
   * A question whose answer must not be older than what was answered to anybody before it.
   *
   * @param <R> what is answered
   */
  sealed interface Read<R> extends AccountCommand, StateQuery<AccountState, AccountContext, R> {}

  /** The password's hash, as a PHC string. */
  record GetPasswordHash(ActorRef<EntityReply<String>> replyTo) implements Read<String> {
    @Override
    public String answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return state.passwordHash();
    }
  }

  /** Whether a new account may have this entity's key. */
  record IsKeyFree(ActorRef<EntityReply<Boolean>> replyTo) implements Read<Boolean> {
    @Override
    public Boolean answer(AccountState state, AccountContext context) {
      return AccountDecisions.isKeyFree(state);
    }
  }

  /** Whatever opens the account. */
  record GetCredentials(ActorRef<EntityReply<Credentials>> replyTo) implements Read<Credentials> {
    @Override
    public Credentials answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return new Credentials(state.passwordHash(), state.logins());
    }
  }

  /** All names. */
  record GetTree(ActorRef<EntityReply<FolderTree>> replyTo) implements Read<FolderTree> {
    @Override
    public FolderTree answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return state.tree();
    }

    @Override
    public Optional<ChunkedReply<FolderTree>> chunked(FolderTree tree, AccountState state) {
      return Optional.of(new FolderTreeChunkedReply(state.id(), tree));
    }
  }

  /**
   * Counts recipients that the account is to send to; refused with LIMIT when they are too many in
   * an hour or a day.
   */
  record CountRecipients(
      int recipients,
      Optional<Integer> perHour,
      Optional<Integer> perDay,
      ActorRef<EntityReply<Done>> replyTo)
      implements AccountCommand, EntityRequest<Done> {}

  /** The first thing that an account does after a rollback of the store. */
  record Renew(ActorRef<EntityReply<Done>> replyTo) implements Change<Done>, LocalOnly {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return CommandDecision.answer(Done.getInstance(), AccountDecisions.renewal(state, context));
    }
  }

  /** The UIDVALIDITY of a mailbox; empty: it is not there. */
  record FindMailbox(long number, ActorRef<EntityReply<OptionalLong>> replyTo)
      implements Read<OptionalLong> {
    @Override
    public OptionalLong answer(AccountState state, AccountContext context) {
      return state.uidValidity(number);
    }
  }

  /**
   * Locks the maildrop for a session (RFC 1939 8) until it ends or unlocks. The same again keeps
   * it.
   *
   * @param lease names the session's hold: by it a hold is known again after the account has moved
   * @param replyTo the session, which is watched
   */
  record LockMaildrop(ContentId lease, ActorRef<EntityReply<Locked>> replyTo)
      implements Change<Locked> {
    @Override
    public CommandDecision<AccountChange, Locked> decide(
        AccountState state, AccountContext context) {
      return AccountDecisions.lock(state, this);
    }
  }

  /**
   * The maildrop is locked.
   *
   * @param account when it ends, the lock is to be taken again
   */
  record Locked(ActorRef<AccountCommand> account) implements EntityMessage {}

  /** Lets the next session in. */
  record UnlockMaildrop(ContentId lease, ActorRef<EntityReply<Done>> replyTo)
      implements Change<Done> {
    @Override
    public CommandDecision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.unlock(state, this);
    }
  }

  /** A mailbox has not answered: ask again in a while. */
  record TaskFailed(MailboxTask chore) implements AccountCommand, EntityMessage.LocalOnly {}

  /** Whoever waits for it has waited long enough. */
  record TaskWaitExpired(MailboxTask chore) implements AccountCommand, EntityMessage.LocalOnly {}

  /**
   * What the store has of this account.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreChecked(OptionalLong sequenceNumber)
      implements AccountCommand, StoredEntity.StoreCheckResult {}

  /** To itself: time to do what the signal is named for. */
  enum Signal implements AccountCommand, EntityMessage.LocalOnly {
    /** Write what has gathered. */
    FLUSH,
    /** Ask the mailboxes again. */
    REMIND,
    /** Nobody has said anything for long. */
    IDLE,
    /** The session that had the maildrop before the account crashed or moved is not coming. */
    GRACE_OVER,
    /** Leave. */
    STOP
  }
}
