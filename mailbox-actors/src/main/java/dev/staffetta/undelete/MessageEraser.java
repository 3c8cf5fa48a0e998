package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.store.content.ContentBatchWriter;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Erases the records of deleted messages, and hands their contents to the content sweeper. */
final class MessageEraser {
  /** Erasing down to this fraction of the limit keeps the next expunge from reading all records. */
  private static final double LOW_WATER_MARK = 0.9;

  private static final Logger log = LoggerFactory.getLogger(MessageEraser.class);

  private final RecordStore records;
  private final RetentionPolicy retentionPolicy;
  private final DeletedMailReader reader;
  private final MessageRestorer restorer;
  private final Duration contentGracePeriod;

  MessageEraser(
      RecordStore records,
      RetentionPolicy retentionPolicy,
      DeletedMailReader reader,
      MessageRestorer restorer,
      Duration contentGracePeriod) {
    this.records = records;
    this.retentionPolicy = retentionPolicy;
    this.reader = reader;
    this.restorer = restorer;
    this.contentGracePeriod = contentGracePeriod;
  }

  /** Erases the messages of one deletion, whose ids have a common prefix. */
  CompletionStage<Void> eraseDeletion(AccountId account, String idPrefix) {
    byte[] prefix = UndeleteKeys.message(account, HexFormat.of().parseHex(idPrefix));
    return records.eachPage(
        account.key(),
        KeyRange.beginningWith(prefix),
        page -> erase(account, DeletedMailReader.parse(page), contentGracePeriod));
  }

  /**
   * Erases one page of an account's deleted messages, and returns their number. Their contents go
   * at the next sweep.
   */
  CompletionStage<Integer> purgePage(AccountId account) {
    return records
        .scan(account.key(), Cursor.MESSAGES.rest(account))
        .thenApply(DeletedMailReader::parse)
        .thenCompose(page -> erase(account, page, Duration.ZERO).thenApply(done -> page.size()));
  }

  /**
   * If an account is over its limit, erases the records of messages that still have a copy, and
   * then the oldest.
   */
  CompletionStage<Void> enforceLimit(AccountId account) {
    return records
        .get(account.key(), UndeleteKeys.usage(account))
        .thenApply(StoredValues::counter)
        .thenCompose(
            usage ->
                usage == 0
                    ? Stages.done()
                    : retentionPolicy
                        .limitInBytes(account)
                        .thenCompose(
                            limit -> usage <= limit ? Stages.done() : trim(account, limit)));
  }

  private CompletionStage<Void> trim(AccountId account, long limit) {
    log.info(
        "Deleted mail of {} exceeds its limit of {} bytes; erasing the oldest", account, limit);
    AtomicLong remainingBytes = new AtomicLong((long) (limit * LOW_WATER_MARK));
    return records.eachPage(
        account.key(),
        Cursor.MESSAGES.rest(account),
        pairs -> {
          List<DeletedMessage> page = DeletedMailReader.parse(pairs);
          return reader
              .withoutCopies(account, page)
              .thenCompose(
                  lost -> {
                    Set<DeletedMessage> erased = new LinkedHashSet<>(page);
                    for (DeletedMessage record : lost) {
                      if (remainingBytes.addAndGet(-record.weightInBytes()) >= 0) {
                        erased.remove(record);
                      }
                    }
                    return erase(account, List.copyOf(erased), contentGracePeriod);
                  });
        });
  }

  /**
   * Erases messages, and retries with the remaining ones if a restore or another erasure
   * intervenes.
   */
  private CompletionStage<Void> erase(
      AccountId account, List<DeletedMessage> messages, Duration grace) {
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
      contents.scheduleSweep(record.message().content());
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
