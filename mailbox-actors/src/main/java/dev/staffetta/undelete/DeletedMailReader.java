package dev.staffetta.undelete;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.deleted.Retention;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.deleted.proto.UndeleteProto.DeletedFolder;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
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

  private final RecordStore records;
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

  DeletedMailReader(RecordStore records, RetentionPolicy retentionPolicy, Folders folders) {
    this.records = records;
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
    List<byte[]> prefixes = new ArrayList<>();
    for (DeletedMessage record : deleted) {
      ContentId content = record.message().content();
      prefixes.add(StoreKeys.references(content, "Mailbox|" + account.key() + "/"));
      prefixes.add(DeletedMessage.references(account, content));
    }
    return records
        .firstKeys(account.key(), prefixes)
        .thenApply(
            keys -> {
              List<DeletedMessage> lost = new ArrayList<>();
              for (int i = 0; i < deleted.size(); i++) {
                DeletedMessage record = deleted.get(i);
                byte[] ownReference = record.reference(account);
                boolean isLast =
                    keys.get(2 * i + 1).filter(k -> Arrays.equals(k, ownReference)).isPresent();
                if (record.isRecalled()
                    || record.cause() == DeletedMessage.Cause.FOLDER_DELETED
                    || (keys.get(2 * i).isEmpty() && isLast)) {
                  lost.add(record);
                }
              }
              return lost;
            });
  }

  static List<DeletedMessage> parse(List<KeyValueScan.Pair> pairs) {
    return pairs.stream().map(pair -> DeletedMessage.parse(pair.value())).toList();
  }

  private CompletionStage<Batch> readFolders(
      AccountId account, Selection selection, Cursor cursor) {
    return records
        .scan(account.key(), cursor.rest(account))
        .thenCompose(
            pairs ->
                folders.tree(account).thenApply(tree -> selectFolders(tree, selection, pairs)));
  }

  private Batch selectFolders(FolderTree tree, Selection selection, List<KeyValueScan.Pair> pairs) {
    Set<Long> existing = DeletedFolders.names(tree).keySet();
    List<DeletedFolder> all =
        pairs.stream().map(pair -> DeletedFolders.parse(pair.value())).toList();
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
    return records
        .scan(account.key(), cursor.rest(account))
        .thenApply(DeletedMailReader::parse)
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
    List<byte[]> keys =
        selection.ids().stream()
            .map(id -> UndeleteKeys.message(account, HexFormat.of().parseHex(id)))
            .toList();
    return records
        .get(account.key(), keys)
        .thenApply(
            values -> values.stream().flatMap(Optional::stream).map(DeletedMessage::parse).toList())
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
    return records
        .get(
            account.key(),
            deletedMailboxes.stream().map(n -> UndeleteKeys.folder(account, n)).toList())
        .thenCombine(
            withoutCopies(account, all),
            (values, lost) -> {
              List<Entry> entries = new ArrayList<>();
              for (DeletedMessage record : lost) {
                int index = deletedMailboxes.indexOf(record.mailbox());
                Optional<DeletedFolder> deleted =
                    index < 0
                        ? Optional.empty()
                        : Optional.of(
                            values.get(index).map(DeletedFolders::parse).orElse(UNKNOWN_FOLDER));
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
