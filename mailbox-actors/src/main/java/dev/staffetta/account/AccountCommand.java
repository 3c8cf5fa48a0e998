package dev.staffetta.account;

import dev.staffetta.account.AccountState.Chore;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.SpecialUse;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import dev.staffetta.sharding.Question;
import dev.staffetta.sharding.StateQuestion;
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
        AccountCommand.ChoreFailed,
        AccountCommand.ChoreLasts,
        AccountCommand.StoreSaid,
        AccountCommand.Signal,
        LoginCommand {

  /**
   * A command that may change the account.
   *
   * @param <R> what is answered
   */
  sealed interface Change<R>
      extends AccountCommand, DecidedCommand<AccountState, AccountChange, AccountContext, R> {}

  /**
   * A change that must not be made twice: it has an id, and one that is sent again is answered as
   * the first was.
   */
  sealed interface Once<R> extends Change<R> {
    ContentId operation();

    /** The first time. */
    Decision<AccountChange, R> decideFirst(AccountState state, AccountContext context);

    /**
     * Any other time.
     *
     * @param number of the mailbox that the first made; 0: none
     */
    Decision<AccountChange, R> repeat(AccountState state, long number);

    @Override
    default Decision<AccountChange, R> decide(AccountState state, AccountContext context) {
      Optional<Long> before = state.operations().find(operation());
      if (before.isPresent()) {
        return repeat(state, before.get());
      }
      Decision<AccountChange, R> first = decideFirst(state, context);
      if (first.changes().isEmpty()) {
        return first;
      }
      List<AccountChange> changes = new ArrayList<>(first.changes());
      changes.add(
          new AccountChange.OperationDone(
              operation(), FolderDecisions.numberMadeBy(first.changes())));
      return new Decision<>(changes, first.answer());
    }
  }

  /**
   * Makes the account with its first folders.
   *
   * @param passwordHash a PHC string
   * @param replyTo hears whether it is new
   */
  record Create(ContentId operation, String passwordHash, ActorRef<Answer<Boolean>> replyTo)
      implements Once<Boolean> {
    @Override
    public Decision<AccountChange, Boolean> decideFirst(
        AccountState state, AccountContext context) {
      return AccountDecisions.create(state, this, context);
    }

    @Override
    public Decision<AccountChange, Boolean> repeat(AccountState state, long number) {
      return Decision.answer(true);
    }
  }

  /**
   * Gives it another password.
   *
   * @param passwordHash as {@link PasswordHash} reads it
   * @param insteadOf only where this is still the hash; empty: whatever it is
   */
  record ChangePassword(
      String passwordHash, Optional<String> insteadOf, ActorRef<Answer<Done>> replyTo)
      implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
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
  record SetQuota(OptionalLong octets, ActorRef<Answer<Done>> replyTo) implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.setQuota(state, this);
    }
  }

  /** Removes the account; answered, with whether it was there, when nothing of its mail is left. */
  record Remove(ContentId operation, ActorRef<Answer<Boolean>> replyTo) implements Once<Boolean> {
    @Override
    public Decision<AccountChange, Boolean> decideFirst(
        AccountState state, AccountContext context) {
      return AccountDecisions.remove(state, context);
    }

    @Override
    public Decision<AccountChange, Boolean> repeat(AccountState state, long number) {
      return AccountDecisions.removeAgain(state);
    }

    @Override
    public boolean beginsWrite() {
      return true;
    }
  }

  /** RFC 9051 6.3.4. */
  record CreateFolder(
      ContentId operation,
      String name,
      Optional<SpecialUse> use,
      ActorRef<Answer<MailboxId>> replyTo)
      implements Once<MailboxId> {
    @Override
    public Decision<AccountChange, MailboxId> decideFirst(
        AccountState state, AccountContext context) {
      return FolderDecisions.createFolder(state, this, context);
    }

    @Override
    public Decision<AccountChange, MailboxId> repeat(AccountState state, long number) {
      return Decision.answer(new MailboxId(state.id(), number));
    }
  }

  /** What takes a folder away; answered when the messages of its mailbox are gone, or soon. */
  sealed interface Deletion extends Once<Done> {
    @Override
    default Decision<AccountChange, Done> repeat(AccountState state, long number) {
      return Decision.answer(Done.getInstance());
    }
  }

  /** RFC 9051 6.3.5. */
  record DeleteFolder(ContentId operation, String name, ActorRef<Answer<Done>> replyTo)
      implements Deletion {
    @Override
    public Decision<AccountChange, Done> decideFirst(AccountState state, AccountContext context) {
      return FolderDecisions.deleteFolder(state, this);
    }
  }

  /**
   * RFC 8621 2.5: a mailbox is meant by its number, and a name by having none.
   *
   * @param mailbox its number; empty: a mere name
   */
  record DestroyFolder(
      ContentId operation, OptionalLong mailbox, String name, ActorRef<Answer<Done>> replyTo)
      implements Deletion {
    @Override
    public Decision<AccountChange, Done> decideFirst(AccountState state, AccountContext context) {
      return FolderDecisions.destroyFolder(state, this);
    }
  }

  /** RFC 9051 6.3.6; INBOX's is answered when its messages have moved. */
  record RenameFolder(ContentId operation, String from, String to, ActorRef<Answer<Done>> replyTo)
      implements Once<Done> {
    @Override
    public Decision<AccountChange, Done> decideFirst(AccountState state, AccountContext context) {
      return FolderDecisions.renameFolder(state, this, context);
    }

    @Override
    public Decision<AccountChange, Done> repeat(AccountState state, long number) {
      return FolderDecisions.renameAgain(state, number);
    }
  }

  /** RFC 8620 5.3: two folders get each other's name. */
  record ExchangeFolders(
      ContentId operation, String one, String other, ActorRef<Answer<Done>> replyTo)
      implements Once<Done> {
    @Override
    public Decision<AccountChange, Done> decideFirst(AccountState state, AccountContext context) {
      return FolderDecisions.exchangeFolders(state, this, context);
    }

    @Override
    public Decision<AccountChange, Done> repeat(AccountState state, long number) {
      return Decision.answer(Done.getInstance());
    }
  }

  /** RFC 8621 2: a folder's role, and its place among its siblings. */
  record ArrangeFolder(
      String name, Optional<SpecialUse> use, OptionalInt sortOrder, ActorRef<Answer<Done>> replyTo)
      implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.arrangeFolder(state, this);
    }
  }

  /** RFC 9051 6.3.7. */
  record Subscribe(String name, ActorRef<Answer<Done>> replyTo) implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.subscribe(state, this, context);
    }
  }

  /** RFC 9051 6.3.8. */
  record Unsubscribe(String name, ActorRef<Answer<Done>> replyTo) implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return FolderDecisions.unsubscribe(state, this);
    }
  }

  /** A mailbox did what was asked of it. */
  record FinishChore(Chore chore, ActorRef<Answer<Done>> replyTo)
      implements Change<Done>, ToItself {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.finishChore(state, this);
    }
  }

  /**
   * A question whose answer must not be older than what was answered to anybody before it.
   *
   * @param <R> what is answered
   */
  sealed interface Read<R> extends AccountCommand, StateQuestion<AccountState, AccountContext, R> {}

  /** The password's hash, as a PHC string. */
  record GetPasswordHash(ActorRef<Answer<String>> replyTo) implements Read<String> {
    @Override
    public String answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return state.passwordHash();
    }
  }

  /** Whatever opens the account. */
  record GetCredentials(ActorRef<Answer<Credentials>> replyTo) implements Read<Credentials> {
    @Override
    public Credentials answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return new Credentials(state.passwordHash(), state.logins());
    }
  }

  /** All names. */
  record GetTree(ActorRef<Answer<FolderTree>> replyTo) implements Read<FolderTree> {
    @Override
    public FolderTree answer(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return state.tree();
    }

    @Override
    public Optional<Parcel<FolderTree>> divided(FolderTree tree, AccountState state) {
      return Optional.of(new TreeParcel(state.id(), tree));
    }
  }

  /**
   * Counts recipients that the account is to send to; refused with LIMIT when they are too many in
   * an hour or a day.
   */
  record CountRecipients(int recipients, ActorRef<Answer<Done>> replyTo)
      implements AccountCommand, Question<Done> {}

  /** The first thing that an account does after a rollback of the store. */
  record Renew(ActorRef<Answer<Done>> replyTo) implements Change<Done>, ToItself {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return Decision.answer(Done.getInstance(), AccountDecisions.renewal(state, context));
    }
  }

  /** The UIDVALIDITY of a mailbox; empty: it is not there. */
  record FindMailbox(long number, ActorRef<Answer<OptionalLong>> replyTo)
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
  record LockMaildrop(ContentId lease, ActorRef<Answer<Locked>> replyTo) implements Change<Locked> {
    @Override
    public Decision<AccountChange, Locked> decide(AccountState state, AccountContext context) {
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
  record UnlockMaildrop(ContentId lease, ActorRef<Answer<Done>> replyTo) implements Change<Done> {
    @Override
    public Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      return AccountDecisions.unlock(state, this);
    }
  }

  /** A mailbox has not answered: ask again in a while. */
  record ChoreFailed(Chore chore) implements AccountCommand, EntityMessage.ToItself {}

  /** Whoever waits for it has waited long enough. */
  record ChoreLasts(Chore chore) implements AccountCommand, EntityMessage.ToItself {}

  /**
   * What the store has of this account.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreSaid(OptionalLong sequenceNumber) implements AccountCommand, StoredEntity.StoreWord {}

  /** To itself: time to do what the signal is named for. */
  enum Signal implements AccountCommand, EntityMessage.ToItself {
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
