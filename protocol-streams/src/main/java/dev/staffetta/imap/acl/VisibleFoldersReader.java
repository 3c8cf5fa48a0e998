package dev.staffetta.imap.acl;

import dev.staffetta.imap.acl.OtherUsersNamespace.SharedName;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.AccountNoteStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.SharedSubscriptions;
import dev.staffetta.ports.Sharing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@link VisibleFolders}, asking only the accounts that a command can refer to. */
public record VisibleFoldersReader(Folders folders, Sharing sharing, AccountNoteStore notes) {
  /** The user's own folders, and those of the accounts that these names refer to. */
  public CompletionStage<VisibleFolders> forNames(AccountId user, List<String> names) {
    CompletionStage<FolderTree> own = folders.tree(user);
    if (names.stream().noneMatch(OtherUsersNamespace::contains)) {
      return ownOnly(user, own);
    }
    Set<String> roots =
        names.stream()
            .map(OtherUsersNamespace::parse)
            .flatMap(Optional::stream)
            .map(SharedName::root)
            .collect(Collectors.toSet());
    return sharing
        .sharedWith(user)
        .thenCompose(
            all ->
                trees(
                    all.stream()
                        .filter(a -> roots.contains(OtherUsersNamespace.rootOf(a.owner())))))
        .thenCombine(
            own,
            (others, tree) -> new VisibleFolders(user, tree, others, SharedSubscriptions.DEFAULT));
  }

  /** All folders that the user can name, with the user's subscriptions. */
  public CompletionStage<VisibleFolders> all(AccountId user) {
    CompletionStage<FolderTree> own = folders.tree(user);
    return sharing
        .sharedWith(user)
        .thenCompose(all -> all.isEmpty() ? ownOnly(user, own) : withOthers(user, own, all));
  }

  private static CompletionStage<VisibleFolders> ownOnly(
      AccountId user, CompletionStage<FolderTree> own) {
    return own.thenApply(
        tree -> new VisibleFolders(user, tree, List.of(), SharedSubscriptions.DEFAULT));
  }

  private CompletionStage<VisibleFolders> withOthers(
      AccountId user, CompletionStage<FolderTree> own, List<Access> all) {
    CompletionStage<SharedSubscriptions> subscriptions = SharedSubscriptions.read(notes, user);
    return trees(all.stream())
        .thenCompose(
            others ->
                own.thenCombine(
                    subscriptions,
                    (tree, chosen) -> new VisibleFolders(user, tree, others, chosen)));
  }

  private CompletionStage<List<AccountFolders>> trees(Stream<Access> accounts) {
    List<CompletableFuture<Optional<AccountFolders>>> reads =
        accounts.map(access -> tree(access).toCompletableFuture()).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> reads.stream().flatMap(read -> read.join().stream()).toList());
  }

  /**
   * An owner that was just removed is left out. One that is unavailable fails the command, since a
   * client deletes its copy of a folder that LIST omits.
   */
  private CompletionStage<Optional<AccountFolders>> tree(Access access) {
    return folders
        .tree(access.owner())
        .thenApply(tree -> Optional.of(new AccountFolders(access, tree)))
        .exceptionally(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              if (refusal.code() != Refusal.Code.NONEXISTENT) {
                throw refusal;
              }
              return Optional.empty();
            });
  }
}
