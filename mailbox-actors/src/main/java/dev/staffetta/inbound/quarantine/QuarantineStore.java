package dev.staffetta.inbound.quarantine;

import static dev.staffetta.inbound.quarantine.QuarantineTables.ENTRIES;

import dev.staffetta.async.Stages;
import dev.staffetta.inbound.quarantine.QuarantineTables.EntryId;
import dev.staffetta.inbound.quarantine.QuarantineTables.Listed;
import dev.staffetta.inbound.quarantine.QuarantineTables.NoticeId;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.ContentBatchWriter;
import dev.staffetta.store.content.ContentReference;
import dev.staffetta.store.content.StoredContentStore;
import dev.staffetta.store.erasure.ErasureRun;
import dev.staffetta.store.table.Due;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reads and changes entries at the leader of their domain's partition. An entry, its indexes, its
 * content reference and the domain's counter change in one batch. Thread-safe.
 */
public final class QuarantineStore {

  private static final int PAGE_SIZE = 50;

  private final Store store;
  private final Tables tables;
  private final StoredContentStore contents;

  public QuarantineStore(Store store, StoredContentStore contents) {
    this.store = store;
    this.tables = new Tables(store);
    this.contents = contents;
  }

  /** Removes the entries of a removed domain, which releases their contents. Safe to repeat. */
  public CompletionStage<Void> removeAll(ErasureRun run) {
    String domain = run.owner();
    return drain(
            QuarantineTables.listed(domain),
            listed -> remove(run, listed.key().id(), listed.value()))
        .thenCompose(
            done ->
                drain(
                    QuarantineTables.entries(domain),
                    entry -> remove(run, entry.key().id(), Optional.empty())));
  }

  private CompletionStage<Void> remove(
      ErasureRun run, ContentId id, Optional<QuarantineEntry> summary) {
    return run.confirm().thenCompose(confirmed -> remove(run.owner(), id, summary));
  }

  /** Removes a purged account from the entries of a domain, and deletes those that it alone had. */
  CompletionStage<Void> forgetAccount(String domain, AccountId account) {
    return drain(
        QuarantineTables.ofAccount(domain, account),
        indexed ->
            change(
                new EntryId(domain, indexed.key().id()),
                (row, batch) -> {
                  batch.allowOnFullDisk().erase(indexed);
                  return update(
                      row, entry -> entry.withoutIdentities(Set.of(account.key())), batch);
                }));
  }

  /** Stores a message, or adds recipients to its entry, and marks these notices as due. */
  CompletionStage<Void> add(
      QuarantineEntry entry, SpooledMessage message, List<Due<NoticeId>> notices) {
    return change(
        EntryId.of(entry),
        (row, batch) -> {
          notices.forEach(
              due -> batch.markDue(QuarantineTables.NOTICES, due.time(), due.subject()));
          return row.value().isPresent()
              ? update(row, before -> before.plus(entry.recipients()), batch)
              : writeContent(entry, message, batch.replace(row, entry));
        });
  }

  /** Stores a removed entry again. False if it is there, or its content has been swept. */
  CompletionStage<Boolean> putBack(QuarantineEntry entry) {
    return contents
        .summariesOfExisting(contentOwner(entry.domain()), List.of(entry.id()))
        .thenCompose(
            found -> {
              if (found.get(0).isEmpty()) {
                return CompletableFuture.completedStage(false);
              }
              Transaction batch = tables.transaction().insert(ENTRIES, EntryId.of(entry), entry);
              contentWriter(batch).addReference(reference(entry.id()), referrer(entry.domain()));
              return batch.tryCommit();
            });
  }

  /** Changes an entry, if it exists, and removes it if no recipient is left. */
  CompletionStage<Void> update(QuarantineEntry entry, UnaryOperator<QuarantineEntry> update) {
    return change(EntryId.of(entry), (row, batch) -> update(row, update, batch));
  }

  /**
   * Removes an entry, if it exists.
   *
   * @param summary stands in for an entry that is damaged or missing
   */
  CompletionStage<Void> remove(String domain, ContentId id, Optional<QuarantineEntry> summary) {
    return change(
        new EntryId(domain, id),
        (row, batch) -> {
          delete(row, batch);
          return row.value().isEmpty() && summary.isPresent()
              ? deleteIfListed(summary.get(), batch)
              : Stages.done();
        });
  }

  CompletionStage<Optional<QuarantineEntry>> find(String domain, ContentId id) {
    return tables.find(ENTRIES, new EntryId(domain, id));
  }

  CompletionStage<List<QuarantineEntry>> summaries(
      RowRange<Listed, QuarantineEntry> range, int limit) {
    return tables.values(range, limit);
  }

  CompletionStage<Long> usedBytes(String domain) {
    return tables.find(QuarantineTables.USED_BYTES, domain).thenApply(used -> used.orElse(0L));
  }

  CompletionStage<MessageSummary> structure(QuarantineEntry entry) {
    return contents
        .summaries(contentOwner(entry.domain()), List.of(entry.id()))
        .thenApply(found -> found.get(0));
  }

  CompletionStage<ByteString> start(QuarantineEntry entry, int length) {
    return contents.readSmall(contentOwner(entry.domain()), entry.id(), 0, length);
  }

  Source<ByteString, NotUsed> bytes(QuarantineEntry entry) {
    return contents.read(contentOwner(entry.domain()), entry.id(), 0, Long.MAX_VALUE);
  }

  CompletionStage<Void> erase(Row<?, ?> row) {
    return tables.transaction().erase(row).commit();
  }

  /** The entry may just have been removed by somebody else, and must not be uncounted twice. */
  private CompletionStage<Void> deleteIfListed(QuarantineEntry summary, Transaction batch) {
    EntryId key = EntryId.of(summary);
    batch.delete(QuarantineTables.EXPIRY, new Due<>(summary.expires(), key));
    return tables
        .read(QuarantineTables.LISTED, Listed.of(summary))
        .thenAccept(
            listed -> {
              batch.require(listed);
              if (listed.exists()) {
                batch.deleteAssuming(ENTRIES, key, summary);
              }
            });
  }

  private CompletionStage<Void> change(
      EntryId key,
      BiFunction<Row<EntryId, QuarantineEntry>, Transaction, CompletionStage<Void>> change) {
    return Tables.retry(
        () -> {
          Transaction batch = tables.transaction();
          return tables
              .read(ENTRIES, key)
              .thenCompose(row -> change.apply(row, batch))
              .thenCompose(built -> batch.commit());
        });
  }

  private CompletionStage<Void> update(
      Row<EntryId, QuarantineEntry> row, UnaryOperator<QuarantineEntry> update, Transaction batch) {
    Optional<QuarantineEntry> after = row.value().map(update);
    if (after.isEmpty()) {
      batch.require(row);
    } else if (after.get().recipients().isEmpty()) {
      delete(row, batch);
    } else {
      batch.replace(row, after.get());
    }
    return Stages.done();
  }

  private CompletionStage<Void> writeContent(
      QuarantineEntry entry, SpooledMessage message, Transaction batch) {
    return contents
        .write(contentOwner(entry.domain()), message)
        .thenAccept(
            small -> {
              ContentBatchWriter writer = contentWriter(batch);
              small.ifPresent(writer::write);
              writer.addReference(reference(entry.id()), referrer(entry.domain()));
            });
  }

  private void delete(Row<EntryId, QuarantineEntry> row, Transaction batch) {
    batch.allowOnFullDisk().delete(row);
    contentWriter(batch).release(reference(row.key().id()), referrer(row.key().domain()));
  }

  private <K, V> CompletionStage<Void> drain(
      RowRange<K, V> range, Function<Row<K, V>, CompletionStage<Void>> action) {
    return tables.forEachPage(range, PAGE_SIZE, page -> Stages.mapInBatches(page, action));
  }

  private ContentBatchWriter contentWriter(Transaction batch) {
    return new ContentBatchWriter(batch, store.clock().latest().instant(), contents.grace());
  }

  private static ContentReference reference(ContentId id) {
    return new ContentReference(id, 0);
  }

  private static String referrer(String domain) {
    return QuarantineTables.REFERRER_PREFIX + domain;
  }

  /** A pseudo-account whose key puts its contents into the domain's partition. */
  private static AccountId contentOwner(String domain) {
    return new AccountId("quarantine@" + domain, domain);
  }
}
