package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.deleted.Retention;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.deleted.proto.UndeleteProto.DeletedFolder;
import dev.staffetta.store.keys.WriteBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The records of deleted folders. A record is written before its folder is deleted, and tells the
 * mailbox to keep its messages. If the deletion then does not happen, the record is ignored,
 * because the account still has a mailbox of that number.
 */
final class DeletedFolders {
  private final RecordStore records;
  private final RetentionPolicy retentionPolicy;
  private final Folders folders;
  private final ShardedMailboxes mailboxes;
  private final AnnotationRestorer annotationRestorer;

  DeletedFolders(
      RecordStore records,
      RetentionPolicy retentionPolicy,
      Folders folders,
      ShardedMailboxes mailboxes,
      AccountDataStore accountData) {
    this.annotationRestorer = new AnnotationRestorer(accountData, folders);
    this.records = records;
    this.retentionPolicy = retentionPolicy;
    this.folders = folders;
    this.mailboxes = mailboxes;
  }

  static DeletedFolder parse(byte[] value) {
    return StoredValues.parse(DeletedFolder.parser(), value);
  }

  static Retention retention(DeletedFolder folder) {
    return Retention.ofMillis(folder.getDeletedAt(), folder.getExpiresAt());
  }

  /** The names of a tree's mailboxes, by number. */
  static Map<Long, String> names(FolderTree tree) {
    Map<Long, String> names = new HashMap<>();
    tree.folders()
        .forEach((name, folder) -> folder.mailbox().ifPresent(id -> names.put(id.number(), name)));
    return names;
  }

  /** Records the mailbox that is about to be deleted, if the account has it. */
  CompletionStage<Void> beforeDeletion(
      AccountId account, Function<FolderTree, Optional<MailboxId>> selectMailbox) {
    return retentionPolicy
        .retention(account)
        .thenCompose(
            retention ->
                retention.isEmpty()
                    ? Stages.done()
                    : folders
                        .tree(account)
                        .thenCompose(
                            tree ->
                                selectMailbox
                                    .apply(tree)
                                    .filter(id -> id.number() != MailboxId.INBOX)
                                    .flatMap(id -> describe(tree, id.number(), retention.get()))
                                    .map(folder -> write(account, folder))
                                    .orElseGet(Stages::done)));
  }

  /** The retention of the messages of a deleted mailbox; empty if they are not kept. */
  CompletionStage<Optional<Retention>> retentionOf(MailboxId mailbox) {
    return find(mailbox.account(), mailbox.number())
        .thenApply(
            found ->
                found
                    .map(DeletedFolders::retention)
                    .filter(retention -> !retention.hasExpired(retentionPolicy.now())));
  }

  /** Completes when all messages of a deleted folder have their records, which may take a while. */
  CompletionStage<?> awaitRecords(AccountId account, DeletedFolder folder) {
    return Refusal.unless(Refusal.Code.NONEXISTENT, folders.tree(account))
        .thenCompose(
            tree ->
                tree.filter(now -> !names(now).containsKey(folder.getMailbox())).isPresent()
                    ? mailboxes.completeDeletion(new MailboxId(account, folder.getMailbox()))
                    : Stages.done());
  }

  /**
   * Recreates a deleted folder. If a folder with its name exists, the messages go into that one.
   */
  CompletionStage<MailboxId> restore(AccountId account, DeletedFolder folder) {
    String name = folder.getName();
    byte[] key = UndeleteKeys.folder(account, folder.getMailbox());
    return create(account, name)
        .thenCompose(
            mailbox ->
                folder.getRestored()
                    ? CompletableFuture.completedStage(mailbox)
                    : annotationRestorer
                        .move(folder.getMailbox(), mailbox)
                        .thenCompose(moved -> restoreUseAndSortOrder(account, folder))
                        .thenCompose(
                            arranged ->
                                folder.getSubscribed()
                                    ? folders.subscribe(account, name)
                                    : Stages.done())
                        .thenCompose(
                            subscribed ->
                                records.write(
                                    account.key(),
                                    WriteBatch.builder()
                                        .requirePresent(key)
                                        .put(
                                            key,
                                            folder.toBuilder()
                                                .setRestored(true)
                                                .build()
                                                .toByteArray())))
                        .thenApply(written -> mailbox));
  }

  /** Erases a folder's record, unless a later deletion has renewed it. */
  CompletionStage<?> eraseIfExpired(AccountId account, long mailbox) {
    byte[] key = UndeleteKeys.folder(account, mailbox);
    return records
        .get(account.key(), key)
        .thenCompose(
            value ->
                value.isPresent() && retention(parse(value.get())).hasExpired(retentionPolicy.now())
                    ? records
                        .write(account.key(), WriteBatch.builder().markFreesSpace().delete(key))
                        .thenCompose(erased -> annotationRestorer.erase(account, mailbox))
                    : CompletableFuture.completedStage(false));
  }

  CompletionStage<Void> eraseAll(AccountId account) {
    return records.eachPage(
        account.key(),
        Cursor.START.rest(account),
        page -> {
          WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
          page.forEach(pair -> batch.delete(pair.key()));
          return records
              .write(account.key(), batch)
              .thenCompose(
                  erased ->
                      Stages.each(
                          page,
                          pair ->
                              awaitRecords(account, parse(pair.value()))
                                  .thenCompose(
                                      done ->
                                          annotationRestorer.erase(
                                              account, parse(pair.value()).getMailbox()))));
        });
  }

  private CompletionStage<Optional<DeletedFolder>> find(AccountId account, long mailbox) {
    return records
        .get(account.key(), UndeleteKeys.folder(account, mailbox))
        .thenApply(value -> value.map(DeletedFolders::parse));
  }

  private static Optional<DeletedFolder> describe(
      FolderTree tree, long mailbox, Retention retention) {
    return Optional.ofNullable(names(tree).get(mailbox))
        .map(
            name -> {
              FolderTree.Folder folder = tree.folders().get(name);
              DeletedFolder.Builder record =
                  DeletedFolder.newBuilder()
                      .setMailbox(mailbox)
                      .setName(name)
                      .setUse(folder.use().map(SpecialUse::name).orElse(""))
                      .setSubscribed(tree.subscriptions().contains(name))
                      .setDeletedAt(retention.deletedAt().toEpochMilli())
                      .setExpiresAt(retention.expiresAt().toEpochMilli());
              folder.sortOrder().ifPresent(record::setSortOrder);
              return record.build();
            });
  }

  private CompletionStage<Void> write(AccountId account, DeletedFolder folder) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    batch.put(UndeleteKeys.folder(account, folder.getMailbox()), folder.toByteArray());
    new DueTask(
            retention(folder).expiresAt(),
            account.key(),
            DueTask.Kind.ERASE_FOLDER,
            Long.toString(folder.getMailbox()))
        .writeTo(batch);
    return records.write(account.key(), batch).thenAccept(written -> {});
  }

  private CompletionStage<MailboxId> create(AccountId account, String name) {
    return Refusal.unless(
            Refusal.Code.ALREADYEXISTS, folders.create(account, name, Optional.empty()))
        .thenCompose(created -> folders.tree(account))
        .thenApply(
            tree ->
                tree.mailbox(name)
                    .orElseThrow(
                        () ->
                            new Refusal(
                                Refusal.Code.UNAVAILABLE,
                                "a folder was deleted while it was being restored; try again")));
  }

  /**
   * Restores a folder's special use and sort order, unless it has either already. A special use is
   * never taken from another folder.
   */
  private CompletionStage<Void> restoreUseAndSortOrder(AccountId account, DeletedFolder folder) {
    return folders
        .tree(account)
        .thenCompose(
            tree -> {
              FolderTree.Folder now = tree.folders().get(tree.nameOf(folder.getName()));
              if (now == null || now.use().isPresent() || now.sortOrder().isPresent()) {
                return Stages.done();
              }
              Optional<SpecialUse> use =
                  Optional.of(folder.getUse())
                      .filter(name -> !name.isEmpty())
                      .map(SpecialUse::valueOf);
              boolean isTaken = tree.folders().values().stream().anyMatch(f -> f.use().equals(use));
              return folders.setUseAndSortOrder(
                  account,
                  folder.getName(),
                  isTaken ? Optional.empty() : use,
                  folder.hasSortOrder()
                      ? OptionalInt.of(folder.getSortOrder())
                      : OptionalInt.empty());
            });
  }
}
