package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Tables;
import dev.staffetta.undelete.UndeleteTables.MessageKey;
import dev.staffetta.undelete.UndeleteTables.Referrer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The messages that recalls have taken out of an account. They are deleted messages with the cause
 * {@code RECALLED}, which undelete does not show. The time of their deletion names their recall.
 * Thread-safe.
 */
public final class RecalledMail {
  /** Recalled mail is never erased early, so a recall stops at this multiple of the limit. */
  private static final int LIMIT_FACTOR = 2;

  private final Tables tables;
  private final RetentionPolicy retentionPolicy;
  private final MessageRestorer restorer;
  private final MessageEraser eraser;

  RecalledMail(
      Tables tables,
      RetentionPolicy retentionPolicy,
      MessageRestorer restorer,
      MessageEraser eraser) {
    this.tables = tables;
    this.retentionPolicy = retentionPolicy;
    this.restorer = restorer;
    this.eraser = eraser;
  }

  /**
   * Refuses if the account would keep too much with this many more bytes. Undo ignores the quota,
   * so this also bounds how far recalls can take an account beyond it.
   */
  public CompletionStage<Void> requireRoom(AccountId account, long sizeInBytes) {
    return UndeleteTables.usageInBytes(tables, account)
        .thenAcceptBoth(
            retentionPolicy.limitInBytes(account),
            (usage, limit) -> {
              if ((usage + sizeInBytes) / LIMIT_FACTOR > limit) {
                throw new Refusal(
                    Refusal.Code.LIMIT, account + " has too much deleted and recalled mail");
              }
            });
  }

  /**
   * Erases the deleted copies of a recall's messages, which undelete would offer now that the
   * account has no other. A client leaves one when it moves a message.
   */
  public CompletionStage<Void> eraseDeletedCopies(AccountId account, Instant recall) {
    return tables.forEachPage(
        range(account, recall),
        UndeleteTables.PAGE_SIZE,
        page ->
            Stages.each(
                recalled(page).stream()
                    .map(record -> record.message().content())
                    .distinct()
                    .toList(),
                content -> eraseDeletedCopies(account, content)));
  }

  /** How many messages of a recall the account keeps. */
  public CompletionStage<Long> count(AccountId account, Instant recall) {
    AtomicLong count = new AtomicLong();
    return tables
        .forEachPage(
            range(account, recall),
            UndeleteTables.PAGE_SIZE,
            page -> CompletableFuture.completedStage(count.addAndGet(recalled(page).size())))
        .thenApply(done -> count.get());
  }

  /**
   * Puts the messages of a recall back exactly once, whatever the quota. Those of a folder that is
   * gone go to INBOX.
   *
   * @return how many this call has restored
   */
  public CompletionStage<Long> restore(AccountId account, FolderTree tree, Instant recall) {
    Set<Long> existing = DeletedFolders.names(tree).keySet();
    AtomicLong count = new AtomicLong();
    return tables
        .forEachPage(
            range(account, recall),
            UndeleteTables.PAGE_SIZE,
            page ->
                Stages.each(
                    recalled(page).stream()
                        .collect(Collectors.groupingBy(DeletedMessage::mailbox))
                        .entrySet(),
                    folder ->
                        restore(
                            existing.contains(folder.getKey())
                                ? new MailboxId(account, folder.getKey())
                                : MailboxId.inboxOf(account),
                            folder.getValue(),
                            count)))
        .thenApply(done -> count.get());
  }

  private CompletionStage<Void> restore(
      MailboxId target, List<DeletedMessage> messages, AtomicLong count) {
    return Stages.repeat(
        messages,
        rest ->
            restorer
                .restore(target, rest)
                .thenApply(
                    restored -> {
                      if (restored.isEmpty()) {
                        throw new Refusal(Refusal.Code.UNAVAILABLE, "another restore is running");
                      }
                      count.addAndGet(restored.size());
                      return Optional.of(rest.subList(restored.size(), rest.size()))
                          .filter(more -> !more.isEmpty());
                    }));
  }

  private CompletionStage<Void> eraseDeletedCopies(AccountId account, ContentId content) {
    String prefix = DeletedMessage.referrerPrefix(account);
    return tables
        .inPartitionOf(account.key())
        .forEachPage(
            UndeleteTables.REFERRERS.startingWith(new Referrer(content, prefix)),
            UndeleteTables.PAGE_SIZE,
            page ->
                eraseUnlessRecalled(
                    account,
                    page.stream()
                        .map(row -> row.key().name().substring(prefix.length()))
                        .toList()));
  }

  private CompletionStage<Void> eraseUnlessRecalled(AccountId account, List<String> ids) {
    return UndeleteTables.findMessages(tables, account, ids)
        .thenApply(found -> found.stream().filter(record -> !record.isRecalled()).toList())
        .thenCompose(deleted -> eraser.erase(account, deleted));
  }

  private static List<DeletedMessage> recalled(List<Row<MessageKey, DeletedMessage>> page) {
    return UndeleteTables.values(page).stream().filter(DeletedMessage::isRecalled).toList();
  }

  private static RowRange<MessageKey, DeletedMessage> range(AccountId account, Instant recall) {
    return UndeleteTables.messagesOf(account, DeletedMessage.idPrefix(recall));
  }
}
