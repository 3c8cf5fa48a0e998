package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.store.content.ContentBatchWriter;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Erases the records of deleted messages, and hands their contents to the content sweeper. */
final class MessageEraser {
  private final RecordStore records;
  private final RetentionPolicy retentionPolicy;
  private final MessageRestorer restorer;
  private final Duration contentGracePeriod;

  MessageEraser(
      RecordStore records,
      RetentionPolicy retentionPolicy,
      MessageRestorer restorer,
      Duration contentGracePeriod) {
    this.records = records;
    this.retentionPolicy = retentionPolicy;
    this.restorer = restorer;
    this.contentGracePeriod = contentGracePeriod;
  }

  /**
   * Erases the messages of one deletion, whose ids have a common prefix; false if some are left.
   */
  CompletionStage<Boolean> eraseDeletion(AccountId account, String idPrefix, TimeSlice slice) {
    byte[] prefix = UndeleteKeys.message(account, HexFormat.of().parseHex(idPrefix));
    return records.eachPage(
        account.key(),
        KeyRange.beginningWith(prefix),
        slice,
        page -> erase(account, DeletedMailReader.parse(page)).thenApply(done -> true));
  }

  /** Erases an account's deleted messages. Their contents go at the next sweep. */
  CompletionStage<DeletedMail.Purged> purge(AccountId account, TimeSlice slice) {
    AtomicLong erased = new AtomicLong();
    return records
        .eachPage(
            account.key(),
            Cursor.MESSAGES.rest(account),
            slice,
            page -> {
              erased.addAndGet(page.size());
              return erase(account, DeletedMailReader.parse(page), Duration.ZERO)
                  .thenApply(done -> true);
            })
        .thenApply(isComplete -> new DeletedMail.Purged(erased.get(), !isComplete));
  }

  /**
   * Erases messages, and retries with the remaining ones if a restore or another erasure
   * intervenes.
   */
  CompletionStage<Void> erase(AccountId account, List<DeletedMessage> messages) {
    return erase(account, messages, contentGracePeriod);
  }

  /** The same; the contents may be swept after {@code grace}. */
  CompletionStage<Void> erase(AccountId account, List<DeletedMessage> messages, Duration grace) {
    return Stages.repeat(
        messages,
        pending ->
            pending.isEmpty()
                ? CompletableFuture.completedStage(Optional.empty())
                : records
                    .write(account.key(), batch(account, pending, grace))
                    .thenCompose(
                        isWritten ->
                            isWritten
                                ? CompletableFuture.completedStage(Optional.empty())
                                : remaining(account, pending).thenApply(Optional::of)));
  }

  private WriteBatch.Builder batch(
      AccountId account, List<DeletedMessage> messages, Duration grace) {
    WriteBatch.Builder batch =
        WriteBatch.builder().markFreesSpace().requireAbsent(UndeleteKeys.pendingRestore(account));
    ContentBatchWriter contents =
        new ContentBatchWriter(
            batch, grace.isZero() ? retentionPolicy.now() : retentionPolicy.periodStart(), grace);
    for (DeletedMessage record : messages) {
      record.deleteIn(batch, account);
      batch.delete(StoreKeys.holder(record.message().content(), account.key()));
      contents.scheduleSweep(record.message().content(), account.key());
    }
    return batch;
  }

  private CompletionStage<List<DeletedMessage>> remaining(
      AccountId account, List<DeletedMessage> messages) {
    List<byte[]> keys = messages.stream().map(record -> record.key(account)).toList();
    return restorer
        .completePending(account)
        .thenCompose(done -> records.get(account.key(), keys))
        .thenApply(
            values ->
                values.stream().flatMap(Optional::stream).map(DeletedMessage::parse).toList());
  }
}
