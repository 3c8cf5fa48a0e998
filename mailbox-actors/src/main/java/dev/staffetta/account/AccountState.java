package dev.staffetta.account;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import dev.staffetta.sharding.IdempotencyLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The state of an account. Immutable; a new state results only from applying an {@link
 * AccountChange}.
 *
 * @param passwordHash a PHC string; empty unless ACTIVE or RETAINED
 * @param folders by name; names that are only parents have no mailbox
 * @param subscriptions names, whether they exist or not
 * @param nextNumber of the next mailbox; a number is never used again, but INBOX's
 * @param lastUidValidity the highest ever given, so that a name that is used again gets a higher
 *     one
 * @param chores what is still to be done at mailboxes
 * @param maildropLease of the POP3 session that has the maildrop
 * @param operations changes of late that must not be made twice
 * @param submitted to how many recipients it has sent of late
 * @param logins what opens it beside its password
 * @param epoch the last rollback of the store that it has been renewed for; 0: none
 */
record AccountState(
    AccountId id,
    Stage stage,
    String passwordHash,
    SortedMap<String, Folder> folders,
    SortedSet<String> subscriptions,
    long nextNumber,
    long lastUidValidity,
    List<MailboxTask> chores,
    Optional<ContentId> maildropLease,
    IdempotencyLog<Long> operations,
    SentRecipientCounts submitted,
    LoginState logins,
    long epoch) {

  /** Whether the account is there. */
  enum Stage {
    ABSENT,
    ACTIVE,
    /** Gone; its mailboxes may still be on their way out. */
    REMOVED,
    /** Removed, but kept whole so that it can be restored. Nobody can use it. */
    RETAINED,
    /** Gone after it was retained. Its key is never used again. */
    ERASED
  }

  /** A name. */
  record Folder(Optional<Mailbox> mailbox, Optional<SpecialUse> use, OptionalInt sortOrder) {
    static final Folder PARENT =
        new Folder(Optional.empty(), Optional.empty(), OptionalInt.empty());

    Folder with(Optional<SpecialUse> otherUse, OptionalInt otherOrder) {
      return new Folder(mailbox, otherUse, otherOrder);
    }
  }

  /** The mailbox of a name. */
  record Mailbox(long number, long uidValidity) {}

  /** Work at another entity that a change has made necessary; done again until it is answered. */
  sealed interface MailboxTask {
    /** A mailbox that has no name any more goes. */
    record DeleteMailbox(Mailbox mailbox) implements MailboxTask {}

    /** INBOX was renamed: what is in it moves to the mailbox of the new name. */
    record MoveInbox(long target) implements MailboxTask {}
  }

  AccountState {
    folders = Collections.unmodifiableSortedMap(folders);
    subscriptions = Collections.unmodifiableSortedSet(subscriptions);
    chores = List.copyOf(chores);
  }

  /** Before the first change. */
  static AccountState absent(AccountId id) {
    return new AccountState(
        id,
        Stage.ABSENT,
        "",
        new TreeMap<>(),
        new TreeSet<>(),
        MailboxId.INBOX + 1,
        0,
        List.of(),
        Optional.empty(),
        IdempotencyLog.none(IdempotencyLog.SMALL_CAPACITY),
        SentRecipientCounts.NONE,
        LoginState.NONE,
        0);
  }

  /** As LIST sees it. */
  FolderTree tree() {
    SortedMap<String, FolderTree.Folder> result = new TreeMap<>();
    folders.forEach(
        (name, folder) ->
            result.put(
                name,
                new FolderTree.Folder(
                    folder.mailbox().map(mailbox -> new MailboxId(id, mailbox.number())),
                    folder.use(),
                    folder.sortOrder())));
    return new FolderTree(result, subscriptions);
  }

  /** The UIDVALIDITY of the mailbox with this number; empty: there is none. */
  OptionalLong uidValidity(long number) {
    for (Folder folder : folders.values()) {
      if (folder.mailbox().isPresent() && folder.mailbox().get().number() == number) {
        return OptionalLong.of(folder.mailbox().get().uidValidity());
      }
    }
    return OptionalLong.empty();
  }

  /** Names below a name, with that name's whole prefix. */
  SortedMap<String, Folder> inferiors(String name) {
    String prefix = name + Folders.DELIMITER;
    return folders.subMap(prefix, name + (char) (Folders.DELIMITER + 1));
  }

  AccountState active(String hash, List<AccountChange.NewFolder> created) {
    AccountState state =
        copy(
            copy -> {
              copy.stage = Stage.ACTIVE;
              copy.passwordHash = hash;
              copy.folders = new TreeMap<>();
              copy.subscriptions = new TreeSet<>();
              copy.maildropLease = Optional.empty();
              copy.logins = LoginState.NONE;
            });
    for (AccountChange.NewFolder folder : created) {
      state = state.withFolder(folder).withSubscription(folder.name());
    }
    return state;
  }

  /** See {@link AccountChange.Renewed}. */
  AccountState renewed(long newEpoch, long first) {
    SortedMap<String, Folder> result = new TreeMap<>(folders);
    long next = first;
    for (Map.Entry<String, Folder> entry : result.entrySet()) {
      Folder folder = entry.getValue();
      if (folder.mailbox().isPresent()) {
        Mailbox mailbox = new Mailbox(folder.mailbox().get().number(), next++);
        entry.setValue(new Folder(Optional.of(mailbox), folder.use(), folder.sortOrder()));
      }
    }
    long last = next;
    return copy(
        copy -> {
          copy.epoch = newEpoch;
          copy.folders = result;
          copy.lastUidValidity = last;
          copy.nextNumber = Math.max(nextNumber, first);
        });
  }

  AccountState withPassword(String hash) {
    return copy(copy -> copy.passwordHash = hash);
  }

  /** With a mailbox under a name, and its missing parents. */
  AccountState withFolder(AccountChange.NewFolder created) {
    NavigableMap<String, Folder> result = new TreeMap<>(folders);
    addParents(result, created.name());
    result.put(
        created.name(),
        new Folder(
            Optional.of(new Mailbox(created.number(), created.uidValidity())),
            created.use(),
            folders.getOrDefault(created.name(), Folder.PARENT).sortOrder()));
    return copy(
        copy -> {
          copy.folders = result;
          copy.nextNumber = Math.max(nextNumber, created.number() + 1);
          copy.lastUidValidity = Math.max(lastUidValidity, created.uidValidity());
        });
  }

  private static void addParents(SortedMap<String, Folder> folders, String name) {
    for (int at = name.indexOf(Folders.DELIMITER);
        at > 0;
        at = name.indexOf(Folders.DELIMITER, at + 1)) {
      folders.putIfAbsent(name.substring(0, at), Folder.PARENT);
    }
  }

  /** Without a name's mailbox; the name stays while it has inferiors. */
  AccountState withoutFolder(String name) {
    NavigableMap<String, Folder> result = new TreeMap<>(folders);
    Folder folder = result.remove(name);
    if (!inferiors(name).isEmpty()) {
      result.put(name, Folder.PARENT);
    }
    return copy(
        copy -> {
          copy.folders = result;
          copy.chores = plus(chores, deletion(folder));
        });
  }

  /** With other names for a folder and all below it. */
  AccountState renamed(String from, String to) {
    NavigableMap<String, Folder> result = new TreeMap<>(folders);
    Folder folder = result.remove(from);
    inferiors(from).keySet().forEach(result::remove);
    addParents(result, to);
    result.put(to, folder);
    inferiors(from).forEach((name, below) -> result.put(to + name.substring(from.length()), below));
    return copy(copy -> copy.folders = result);
  }

  /** With a folder that is for something else, and for which no other one is. */
  AccountState arranged(String name, Optional<SpecialUse> use, OptionalInt sortOrder) {
    NavigableMap<String, Folder> result = new TreeMap<>(folders);
    result.replaceAll(
        (other, folder) ->
            use.isPresent() && folder.use().equals(use)
                ? folder.with(Optional.empty(), folder.sortOrder())
                : folder);
    result.computeIfPresent(name, (same, folder) -> folder.with(use, sortOrder));
    return copy(copy -> copy.folders = result);
  }

  AccountState withSubscription(String name) {
    SortedSet<String> result = new TreeSet<>(subscriptions);
    result.add(name);
    return copy(copy -> copy.subscriptions = result);
  }

  AccountState withoutSubscription(String name) {
    SortedSet<String> result = new TreeSet<>(subscriptions);
    result.remove(name);
    return copy(copy -> copy.subscriptions = result);
  }

  AccountState withTask(MailboxTask chore) {
    return copy(copy -> copy.chores = plus(chores, List.of(chore)));
  }

  AccountState withoutTask(MailboxTask chore) {
    return copy(
        copy -> copy.chores = chores.stream().filter(other -> !other.equals(chore)).toList());
  }

  AccountState retained() {
    return copy(
        copy -> {
          copy.stage = Stage.RETAINED;
          copy.maildropLease = Optional.empty();
          copy.logins = logins.withoutBrowserSessions();
        });
  }

  AccountState reinstated() {
    return copy(copy -> copy.stage = Stage.ACTIVE);
  }

  AccountState removed() {
    List<MailboxTask> result = new ArrayList<>(chores);
    folders.values().forEach(folder -> result.addAll(deletion(folder)));
    return copy(
        copy -> {
          copy.stage = stage == Stage.RETAINED ? Stage.ERASED : Stage.REMOVED;
          copy.passwordHash = "";
          copy.folders = new TreeMap<>();
          copy.subscriptions = new TreeSet<>();
          copy.chores = result;
          copy.maildropLease = Optional.empty();
          copy.logins = LoginState.NONE;
        });
  }

  private static List<MailboxTask> deletion(Folder folder) {
    return folder.mailbox().<MailboxTask>map(MailboxTask.DeleteMailbox::new).stream().toList();
  }

  private static List<MailboxTask> plus(List<MailboxTask> chores, List<MailboxTask> more) {
    List<MailboxTask> result = new ArrayList<>(chores);
    result.addAll(more);
    return result;
  }

  AccountState withLease(Optional<ContentId> lease) {
    return copy(copy -> copy.maildropLease = lease);
  }

  AccountState withOperation(ContentId operation, long number) {
    return copy(copy -> copy.operations = operations.plus(operation, number));
  }

  AccountState withSubmitted(long slot, int recipients) {
    return copy(copy -> copy.submitted = submitted.plus(slot, recipients));
  }

  AccountState with(LoginState changed) {
    return copy(copy -> copy.logins = changed);
  }

  /** This state with something else in it. */
  private AccountState copy(Consumer<Builder> change) {
    Builder copy = new Builder(this);
    change.accept(copy);
    return copy.build();
  }

  /**
   * A state in the making, the one place where all of it is copied. Changed only by the method that
   * makes it, before anybody else sees it.
   */
  private static final class Builder {
    private final AccountId id;
    private Stage stage;
    private String passwordHash;
    private SortedMap<String, Folder> folders;
    private SortedSet<String> subscriptions;
    private long nextNumber;
    private long lastUidValidity;
    private List<MailboxTask> chores;
    private Optional<ContentId> maildropLease;
    private IdempotencyLog<Long> operations;
    private SentRecipientCounts submitted;
    private LoginState logins;
    private long epoch;

    Builder(AccountState from) {
      id = from.id;
      stage = from.stage;
      passwordHash = from.passwordHash;
      folders = from.folders;
      subscriptions = from.subscriptions;
      nextNumber = from.nextNumber;
      lastUidValidity = from.lastUidValidity;
      chores = from.chores;
      maildropLease = from.maildropLease;
      operations = from.operations;
      submitted = from.submitted;
      logins = from.logins;
      epoch = from.epoch;
    }

    AccountState build() {
      return new AccountState(
          id,
          stage,
          passwordHash,
          folders,
          subscriptions,
          nextNumber,
          lastUidValidity,
          chores,
          maildropLease,
          operations,
          submitted,
          logins,
          epoch);
    }
  }
}
