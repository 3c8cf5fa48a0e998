package dev.staffetta.account;

import dev.staffetta.account.AccountState.MailboxTask;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.journal.KeyChangingEvent;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.accountdata.AccountDataType;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.sharding.StateChange;
import dev.staffetta.store.accountdata.AccountDataKeys;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A persisted event of an account. The format is defined in {@code account.proto} and must stay
 * readable forever.
 */
public sealed interface AccountChange extends StateChange<AccountState> {
  /** A name with a mailbox. */
  record NewFolder(String name, long number, long uidValidity, Optional<SpecialUse> use) {}

  /**
   * The account is there, with its first folders, subscribed. If its password's hash is quick to
   * try, a key says that it is to be replaced, see {@link WeakHashUpgrader}.
   */
  record Created(String passwordHash, List<NewFolder> folders)
      implements AccountChange, KeyChangingEvent {
    public Created {
      folders = List.copyOf(folders);
    }

    @Override
    public AccountState applyTo(AccountState state) {
      return state.active(passwordHash, folders);
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      return PasswordHash.isWeak(passwordHash)
          ? List.of(KeyChange.put(StoreKeys.quickPassword(persistenceId), new byte[0]))
          : List.of();
    }
  }

  /** It has another password. */
  record PasswordChanged(String passwordHash) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withPassword(passwordHash);
    }
  }

  /**
   * It may have so many octets of mail. Only a key says so, beside the one that says how many it
   * has: whoever measures the one against the other need not ask the account.
   *
   * @param octets empty: what the settings say
   */
  record QuotaChanged(OptionalLong octets) implements AccountChange, KeyChangingEvent {
    @Override
    public AccountState applyTo(AccountState state) {
      return state;
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      byte[] key = StoreKeys.quota(EntityPartitioner.nameOf(persistenceId));
      return List.of(
          octets.isPresent()
              ? KeyChange.put(
                  key, ByteBuffer.wrap(new byte[Long.BYTES]).putLong(octets.getAsLong()).array())
              : KeyChange.delete(key));
    }

    /** Who has no room may get some. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * The account as a whole, in place of all that was written of it before: that goes, since it has
   * a hash of the password that is quick to try.
   *
   * @param state what it is from now on
   * @param first sequence number of what goes; some of it may have gone before
   * @param last sequence number of what goes
   */
  record Rewritten(AccountState state, long first, long last)
      implements AccountChange, KeyChangingEvent {
    @Override
    public AccountState applyTo(AccountState before) {
      return state;
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      List<KeyChange> keys = new ArrayList<>();
      for (long number = first; number <= last; number++) {
        keys.add(KeyChange.delete(StoreKeys.event(persistenceId, number)));
      }
      keys.add(KeyChange.delete(StoreKeys.quickPassword(persistenceId)));
      return keys;
    }

    /** As much goes as comes. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** A mailbox was made, and its missing parents as mere names. */
  record FolderCreated(NewFolder folder) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withFolder(folder);
    }
  }

  /** A mailbox was deleted, or a mere name. */
  record FolderDeleted(String name) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withoutFolder(name);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** A name and all below it are called otherwise. */
  record FolderRenamed(String from, String to) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.renamed(from, to);
    }
  }

  /** INBOX's messages belong to a new mailbox; INBOX stays, empty (RFC 9051 6.3.6). */
  record InboxRenamed(NewFolder folder) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withFolder(folder).withTask(new MailboxTask.MoveInbox(folder.number()));
    }
  }

  /**
   * A folder is for this from now on, and no other one is; and it stands there among the others.
   */
  record FolderArranged(String name, Optional<SpecialUse> use, OptionalInt sortOrder)
      implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.arranged(name, use, sortOrder);
    }
  }

  record Subscribed(String name) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withSubscription(name);
    }
  }

  record Unsubscribed(String name) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withoutSubscription(name);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** A mailbox did what was asked of it. */
  record TaskDone(MailboxTask chore) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withoutTask(chore);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * It has sent to so many recipients more.
   *
   * @param slot see {@link SentRecipientCounts}
   */
  record RecipientsSubmitted(long slot, int recipients) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withSubmitted(slot, recipients);
    }
  }

  /**
   * What opens it beside its password is this from now on.
   *
   * @param endsPushSubscriptions deletes them in the event's own batch
   */
  record LoginsChanged(LoginState logins, boolean endsPushSubscriptions)
      implements AccountChange, KeyChangingEvent {
    public LoginsChanged(LoginState logins) {
      this(logins, false);
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      return endsPushSubscriptions
          ? deletions(persistenceId, AccountDataTypes.PUSH_SUBSCRIPTIONS).toList()
          : List.of();
    }

    @Override
    public AccountState applyTo(AccountState state) {
      return state.with(logins);
    }
  }

  /** The account is no more; its mailboxes go after it. */
  record Removed() implements AccountChange, KeyChangingEvent {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.removed();
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      return List.of(KeyChange.delete(StoreKeys.quota(EntityPartitioner.nameOf(persistenceId))));
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** The account is removed, but keeps its mailboxes and credentials so that it can be restored. */
  record Retained() implements AccountChange, KeyChangingEvent {

    @Override
    public AccountState applyTo(AccountState state) {
      return state.retained();
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      return AccountDataTypes.all().stream()
          .filter(type -> type.undelete() == AccountDataType.Undelete.DISCARD)
          .flatMap(type -> deletions(persistenceId, type))
          .toList();
    }

    /** It comes before the purge that frees the space. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** A retained account is active again. */
  record Reinstated() implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.reinstated();
    }
  }

  /** A POP3 session has the maildrop. */
  record MaildropLocked(ContentId lease) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withLease(Optional.of(lease));
    }

    /** Whoever deletes mail by POP3 needs it. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** The next session may have the maildrop. */
  record MaildropUnlocked() implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withLease(Optional.empty());
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * The changes written with this one are all of a command that must not be carried out twice.
   *
   * @param number of the mailbox that it made; 0: none
   */
  record OperationDone(ContentId operation, long number) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.withOperation(operation, number);
    }

    /** What is written with it says whether there is room. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * The store was rolled back, and clients may know UIDs and mailbox ids that it has forgotten.
   * Every mailbox gets a new UIDVALIDITY (RFC 9051 2.3.1.1).
   *
   * @param epoch when, in seconds since 1970
   * @param first UIDVALIDITY to be given, and the lowest number of a new mailbox
   */
  record Renewed(long epoch, long first) implements AccountChange {
    @Override
    public AccountState applyTo(AccountState state) {
      return state.renewed(epoch, first);
    }

    /** Nothing of the account may be read before it, also on a full disk. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  private static Stream<KeyChangingEvent.KeyChange> deletions(
      String persistenceId, AccountDataType type) {
    return AccountDataKeys.valueAndIndex(EntityPartitioner.nameOf(persistenceId), type).stream()
        .map(KeyChangingEvent.KeyChange::delete);
  }
}
