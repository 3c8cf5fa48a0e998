package dev.staffetta.imap.acl;

import dev.staffetta.imap.acl.OtherUsersNamespace.SharedName;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.FolderTree.Folder;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.SharedSubscriptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The folders that a user can name at one moment: their own, and other accounts' in the {@link
 * OtherUsersNamespace}. An own folder keeps its name even if that lies in the namespace.
 *
 * <p>Confined to the session that asked for it.
 */
public final class VisibleFolders {
  private static final Folder NO_MAILBOX =
      new Folder(Optional.empty(), Optional.empty(), OptionalInt.empty());

  private final AccountFolders own;
  private final Map<String, AccountFolders> othersByRoot = new HashMap<>();
  private final SharedSubscriptions subscriptions;

  /** Built on first use: a command that names one mailbox does not need it. */
  private Optional<FolderTree> merged = Optional.empty();

  VisibleFolders(
      AccountId user,
      FolderTree own,
      List<AccountFolders> others,
      SharedSubscriptions subscriptions) {
    this.own = new AccountFolders(Access.own(user), own);
    this.subscriptions = subscriptions;
    others.forEach(
        other -> othersByRoot.put(OtherUsersNamespace.rootOf(other.access().owner()), other));
  }

  /**
   * A name as its owner knows it.
   *
   * @param name in that account; it need not exist
   */
  public record Location(AccountFolders account, String name) {
    public AccountId owner() {
      return account.access().owner();
    }
  }

  /** The account that a name belongs to; empty if that one shares nothing with the user. */
  public Optional<Location> locate(String name) {
    Optional<SharedName> parsed = OtherUsersNamespace.parse(name);
    if (parsed.isEmpty() || own.tree().mailbox(name).isPresent()) {
      return Optional.of(new Location(own, name));
    }
    AccountFolders other = othersByRoot.get(parsed.get().root());
    if (other != null) {
      return Optional.of(new Location(other, other.tree().nameOf(parsed.get().folder())));
    }
    return own.tree().folders().containsKey(own.tree().nameOf(name))
        ? Optional.of(new Location(own, name))
        : Optional.empty();
  }

  /** Whether a name stands for something outside the user's own account. */
  public boolean isShared(String name) {
    return locate(name).filter(found -> found.account().access().isOwn()).isEmpty();
  }

  /** The mailbox of a name, if the user has any right on it. The caller checks which. */
  public Optional<FolderAccess> find(String name) {
    return locate(name)
        .flatMap(found -> found.account().find(found.name()))
        .filter(folder -> !folder.rights().isEmpty());
  }

  /** The mailbox of a name, if the user may read it. */
  public Optional<MailboxId> readable(String name) {
    return find(name).filter(FolderAccess::isReadable).map(FolderAccess::id);
  }

  /**
   * The names that LIST shows. Other users' folders are there with the l right, below parents
   * without a mailbox. They have no special use, or a client would take them for the user's own
   * Sent or Trash. Being listed allows nothing: ask {@link #find} for the rights.
   */
  public FolderTree tree() {
    if (merged.isEmpty()) {
      merged = Optional.of(othersByRoot.isEmpty() ? own.tree() : merge());
    }
    return merged.get();
  }

  private FolderTree merge() {
    SortedMap<String, Folder> folders = new TreeMap<>(own.tree().folders());
    SortedSet<String> subscribed = new TreeSet<>(own.tree().subscriptions());
    othersByRoot.forEach(
        (root, other) ->
            other
                .tree()
                .folders()
                .forEach(
                    (name, folder) ->
                        folder
                            .mailbox()
                            .filter(id -> other.access().rightsOn(id).has(Rights.LOOKUP))
                            .ifPresent(
                                id -> {
                                  String shown = root + FolderTree.DELIMITER + name;
                                  if (add(folders, shown, id)
                                      && subscriptions.isSubscribed(other.access(), id)) {
                                    subscribed.add(shown);
                                  }
                                })));
    return new FolderTree(folders, subscribed);
  }

  /** Adds a mailbox and its missing parents; false if an own mailbox has the name. */
  private static boolean add(SortedMap<String, Folder> folders, String name, MailboxId id) {
    if (folders.getOrDefault(name, NO_MAILBOX).mailbox().isPresent()) {
      return false;
    }
    folders.put(name, new Folder(Optional.of(id), Optional.empty(), OptionalInt.empty()));
    for (int end = name.lastIndexOf(FolderTree.DELIMITER);
        end > 0;
        end = name.lastIndexOf(FolderTree.DELIMITER, end - 1)) {
      folders.putIfAbsent(name.substring(0, end), NO_MAILBOX);
    }
    return true;
  }
}
