package dev.staffetta.undelete;

import static dev.staffetta.undelete.UndeleteTables.FOLDERS;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.deleted.Retention;
import dev.staffetta.store.deleted.proto.UndeleteProto.DeletedFolder;
import dev.staffetta.store.table.Tables;
import dev.staffetta.undelete.UndeleteTables.Referrer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Reads the deleted folders and messages of a selection, a bounded page at a time. */
final class DeletedMailReader {
  /** Stands in for a folder whose record has expired before its messages. */
  private static final DeletedFolder UNKNOWN_FOLDER =
      DeletedFolder.newBuilder().setName("Recovered").setSubscribed(true).build();

  private final Tables tables;
  private final RetentionPolicy retentionPolicy;
  private final Folders folders;

  /**
   * A deleted message and its folder.
   *
   * @param deletedFolder empty if the message's mailbox still exists
   */
  record Entry(DeletedMessage record, String folder, Optional<DeletedFolder> deletedFolder) {}

  /** One page of results. Either list, or both, may be empty although more follows. */
  record Batch(List<DeletedFolder> folders, List<Entry> messages, Optional<Cursor> next) {}

  DeletedMailReader(Tables tables, RetentionPolicy retentionPolicy, Folders folders) {
    this.tables = tables;
    this.retentionPolicy = retentionPolicy;
    this.folders = folders;
  }

  /**
   * Reads the records first and the tree after them. An older tree could lack a mailbox that was
   * created since, which would then be taken for a deleted one.
   */
  CompletionStage<Batch> read(AccountId account, Selection selection, Cursor cursor) {
    if (!selection.ids().isEmpty()) {
      return readByIds(account, selection);
    }
    return cursor.isInFolders()
        ? readFolders(account, selection, cursor)
        : readMessages(account, selection, cursor);
  }

  /**
   * Filters the records down to real losses. An expunged message is not lost while the account has
   * a copy in some folder, or deleted a copy later. This is decided here and not at the expunge,
   * where two mailboxes could each rely on the other's copy.
   */
  CompletionStage<List<DeletedMessage>> withoutCopies(
      AccountId account, List<DeletedMessage> deleted) {
    List<Referrer> prefixes = new ArrayList<>();
    for (DeletedMessage record : deleted) {
      ContentId content = record.message().content();
      prefixes.add(new Referrer(content, "Mailbox|" + account.key() + "/"));
      prefixes.add(new Referrer(content, DeletedMessage.referrerPrefix(account)));
    }
    return tables
        .firstKeys(UndeleteTables.REFERRERS, prefixes)
        .thenApply(
            keys -> {
              List<DeletedMessage> lost = new ArrayList<>();
              for (int i = 0; i < deleted.size(); i++) {
                DeletedMessage record = deleted.get(i);
                String ownName = DeletedMessage.referrerPrefix(account) + record.id();
                boolean isLast =
                    keys.get(2 * i + 1).filter(first -> first.name().equals(ownName)).isPresent();
                if (record.isRecalled()
                    || record.cause() == DeletedMessage.Cause.FOLDER_DELETED
                    || (keys.get(2 * i).isEmpty() && isLast)) {
                  lost.add(record);
                }
              }
              return lost;
            });
  }

  private CompletionStage<Batch> readFolders(
      AccountId account, Selection selection, Cursor cursor) {
    return tables
        .values(cursor.restOfFolders(account), UndeleteTables.PAGE_SIZE)
        .thenCompose(
            page -> folders.tree(account).thenApply(tree -> selectFolders(tree, selection, page)));
  }

  private Batch selectFolders(FolderTree tree, Selection selection, List<DeletedFolder> all) {
    Set<Long> existing = DeletedFolders.names(tree).keySet();

    List<DeletedFolder> selected =
        all.stream()
            .filter(f -> !f.getRestored() && !existing.contains(f.getMailbox()))
            .filter(f -> isSelected(selection, f.getName(), DeletedFolders.retention(f)))
            .toList();
    Cursor next =
        all.isEmpty() ? Cursor.MESSAGES : Cursor.afterFolder(all.get(all.size() - 1).getMailbox());
    return new Batch(selected, List.of(), Optional.of(next));
  }

  private CompletionStage<Batch> readMessages(
      AccountId account, Selection selection, Cursor cursor) {
    return tables
        .values(cursor.restOfMessages(account), UndeleteTables.PAGE_SIZE)
        .thenCompose(
            all -> {
              Optional<Cursor> next =
                  all.stream()
                      .reduce((earlier, later) -> later)
                      .filter(
                          last ->
                              selection
                                  .since()
                                  .filter(last.retention().deletedAt()::isBefore)
                                  .isEmpty())
                      .map(Cursor::afterMessage);
              return select(account, selection, all)
                  .thenApply(entries -> new Batch(List.of(), entries, next));
            });
  }

  private CompletionStage<Batch> readByIds(AccountId account, Selection selection) {
    return UndeleteTables.findMessages(tables, account, List.copyOf(selection.ids()))
        .thenCompose(found -> select(account, selection, found))
        .thenApply(entries -> new Batch(List.of(), entries, Optional.empty()));
  }

  private CompletionStage<List<Entry>> select(
      AccountId account, Selection selection, List<DeletedMessage> all) {
    List<DeletedMessage> restorable = all.stream().filter(record -> !record.isRecalled()).toList();
    return folders.tree(account).thenCompose(tree -> select(account, tree, selection, restorable));
  }

  private CompletionStage<List<Entry>> select(
      AccountId account, FolderTree tree, Selection selection, List<DeletedMessage> all) {
    Map<Long, String> names = DeletedFolders.names(tree);
    List<Long> deletedMailboxes =
        all.stream()
            .map(DeletedMessage::mailbox)
            .filter(number -> !names.containsKey(number))
            .distinct()
            .toList();
    return tables
        .readAll(FOLDERS, deletedMailboxes.stream().map(n -> new MailboxId(account, n)).toList())
        .thenCombine(
            withoutCopies(account, all),
            (rows, lost) -> {
              List<Entry> entries = new ArrayList<>();
              for (DeletedMessage record : lost) {
                int index = deletedMailboxes.indexOf(record.mailbox());
                Optional<DeletedFolder> deleted =
                    index < 0
                        ? Optional.empty()
                        : Optional.of(rows.get(index).value().orElse(UNKNOWN_FOLDER));
                String name =
                    deleted.map(DeletedFolder::getName).orElse(names.get(record.mailbox()));
                Entry entry = new Entry(record, name, deleted);
                if (isSelected(selection, name, record.retention())
                    && !isUnwantedDraft(selection, tree, entry)) {
                  entries.add(entry);
                }
              }
              return entries;
            });
  }

  private boolean isSelected(Selection selection, String folder, Retention retention) {
    return selection.includes(folder, retention.deletedAt())
        && !retention.hasExpired(retentionPolicy.now());
  }

  private static boolean isUnwantedDraft(Selection selection, FolderTree tree, Entry entry) {
    if (entry.record().cause() != DeletedMessage.Cause.SUPERSEDED
        || selection.includesReplacedDrafts()
        || !selection.ids().isEmpty()) {
      return false;
    }
    return entry
        .deletedFolder()
        .map(folder -> folder.getUse().equals(SpecialUse.DRAFTS.name()))
        .orElseGet(
            () -> tree.folders().get(entry.folder()).use().equals(Optional.of(SpecialUse.DRAFTS)));
  }
}
