package dev.staffetta.inbound.quarantine;

import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.ContentBatchWriter;
import dev.staffetta.store.content.ContentReference;
import dev.staffetta.store.content.StoredContentStore;
import dev.staffetta.store.erasure.ErasureRun;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reads and changes entries at the leader of their domain's partition. An entry, its indexes, its
 * content reference and the domain's counter change in one batch. Thread-safe.
 */
public final class QuarantineStore {
  /** LMTP adds the recipients of one message concurrently. */
  private static final int MAX_ATTEMPTS = 32;

  private static final int PAGE_SIZE = 50;

  private final Store store;
  private final StoredContentStore contents;

  public QuarantineStore(Store store, StoredContentStore contents) {
    this.store = store;
    this.contents = contents;
  }

  /** Removes the entries of a removed domain, which releases their contents. Safe to repeat. */
  public CompletionStage<Void> removeAll(ErasureRun run) {
    String domain = run.owner();
    return drain(domain, QuarantineKeys.listed(domain), pair -> remove(run, pair, decode(pair)))
        .thenCompose(
            done ->
                drain(
                    domain,
                    QuarantineKeys.entries(domain),
                    pair -> remove(run, pair, Optional.empty())));
  }

  private CompletionStage<Void> remove(
      ErasureRun run, Pair read, Optional<QuarantineEntry> summary) {
    return run.confirm()
        .thenCompose(confirmed -> remove(run.owner(), StoreKeys.idAtEnd(read.key()), summary));
  }

  /** Removes a purged account from the entries of a domain, and deletes those that it alone had. */
  CompletionStage<Void> forgetAccount(String domain, AccountId account) {
    return drain(
        domain,
        QuarantineKeys.ofAccount(domain, account),
        pair ->
            change(
                domain,
                StoreKeys.idAtEnd(pair.key()),
                (before, batch) -> {
                  batch.markFreesSpace().delete(pair.key());
                  before.ifPresent(
                      entry ->
                          replace(entry, entry.withoutIdentities(Set.of(account.key())), batch));
                  return Stages.done();
                }));
  }

  /** Stores a message, or adds recipients to its entry. */
  CompletionStage<Void> add(QuarantineEntry entry, SpooledMessage message) {
    return change(
        entry.domain(),
        entry.id(),
        (before, batch) -> {
          if (before.isPresent()) {
            replace(before.get(), before.get().plus(entry.recipients()), batch);
            return Stages.done();
          }
          return contents
              .write(contentOwner(entry.domain()), message)
              .thenAccept(
                  small -> {
                    ContentBatchWriter writer = contentWriter(batch);
                    small.ifPresent(writer::write);
                    writer.addReference(reference(entry.id()), referrer(entry.domain()));
                    put(entry, batch);
                  });
        });
  }

  /** Changes an entry, if it exists, and removes it if no recipient is left. */
  CompletionStage<Void> update(QuarantineEntry entry, UnaryOperator<QuarantineEntry> update) {
    return change(
        entry.domain(),
        entry.id(),
        (before, batch) -> {
          if (before.isPresent()) {
            QuarantineEntry after = update.apply(before.get());
            Set<String> kept =
                after.recipients().stream().map(Recipient::identity).collect(Collectors.toSet());
            accountKeys(before.get().withoutIdentities(kept)).forEach(batch::delete);
            replace(before.get(), after, batch);
          }
          return Stages.done();
        });
  }

  /**
   * Removes an entry, if it exists.
   *
   * @param summary stands in for an entry that is damaged or missing
   */
  CompletionStage<Void> remove(String domain, ContentId id, Optional<QuarantineEntry> summary) {
    return change(
        domain,
        id,
        (before, batch) -> {
          if (before.isPresent()) {
            deleteIndexes(before.get(), batch);
          } else if (summary.isPresent()) {
            return deleteIfListed(summary.get(), batch);
          }
          deleteEntry(domain, id, batch);
          return Stages.done();
        });
  }

  CompletionStage<Optional<QuarantineEntry>> find(String domain, ContentId id) {
    byte[] key = QuarantineKeys.entry(domain, id);
    return get(domain, key)
        .thenApply(stored -> stored.flatMap(value -> QuarantineCodec.decode(key, value)));
  }

  CompletionStage<List<QuarantineEntry>> summaries(String domain, KeyRange range, int limit) {
    return store
        .scanAtLeader(store.partitionOf(domain), range, limit)
        .thenApply(pairs -> pairs.stream().flatMap(pair -> decode(pair).stream()).toList());
  }

  CompletionStage<Long> usedBytes(String domain) {
    return get(domain, QuarantineKeys.usedBytes(domain))
        .thenApply(value -> value.map(Longs::fromByteArray).orElse(0L));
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

  CompletionStage<Void> delete(String domain, byte[] key) {
    return store.writeAtLeader(
        store.partitionOf(domain), WriteBatch.builder().markFreesSpace().delete(key).build());
  }

  static Optional<QuarantineEntry> decode(Pair pair) {
    return QuarantineCodec.decode(pair.key(), pair.value());
  }

  /** The entry may just have been removed by somebody else, and must not be uncounted twice. */
  private CompletionStage<Void> deleteIfListed(QuarantineEntry summary, WriteBatch.Builder batch) {
    byte[] key = QuarantineKeys.listed(summary.domain(), summary.received(), summary.id());
    return get(summary.domain(), key)
        .thenAccept(
            listed -> {
              batch.requireUnchanged(key, listed).delete(QuarantineKeys.expiry(summary));
              listed.ifPresent(present -> deleteIndexes(summary, batch));
              deleteEntry(summary.domain(), summary.id(), batch);
            });
  }

  private CompletionStage<Void> change(
      String domain,
      ContentId id,
      BiFunction<Optional<QuarantineEntry>, WriteBatch.Builder, CompletionStage<Void>> change) {
    byte[] key = QuarantineKeys.entry(domain, id);
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            get(domain, key)
                .thenCompose(
                    stored -> {
                      WriteBatch.Builder batch = WriteBatch.builder().requireUnchanged(key, stored);
                      return change
                          .apply(stored.flatMap(value -> QuarantineCodec.decode(key, value)), batch)
                          .thenCompose(
                              built ->
                                  store.writeAtLeader(store.partitionOf(domain), batch.build()));
                    }));
  }

  private void replace(QuarantineEntry before, QuarantineEntry after, WriteBatch.Builder batch) {
    if (after.recipients().isEmpty()) {
      deleteIndexes(before, batch);
      deleteEntry(before.domain(), before.id(), batch);
    } else {
      batch.add(QuarantineKeys.usedBytes(before.domain()), -before.chargedBytes());
      put(after, batch);
    }
  }

  private static void put(QuarantineEntry entry, WriteBatch.Builder batch) {
    byte[] summary = QuarantineCodec.encode(entry.summary());
    batch
        .put(QuarantineKeys.entry(entry.domain(), entry.id()), QuarantineCodec.encode(entry))
        .put(QuarantineKeys.listed(entry.domain(), entry.received(), entry.id()), summary)
        .put(QuarantineKeys.expiry(entry), summary)
        .add(QuarantineKeys.usedBytes(entry.domain()), entry.chargedBytes());
    accountKeys(entry).forEach(key -> batch.put(key, new byte[0]));
  }

  private static void deleteIndexes(QuarantineEntry entry, WriteBatch.Builder batch) {
    batch
        .delete(QuarantineKeys.listed(entry.domain(), entry.received(), entry.id()))
        .delete(QuarantineKeys.expiry(entry))
        .add(QuarantineKeys.usedBytes(entry.domain()), -entry.chargedBytes());
    accountKeys(entry).forEach(batch::delete);
  }

  private void deleteEntry(String domain, ContentId id, WriteBatch.Builder batch) {
    batch.markFreesSpace().delete(QuarantineKeys.entry(domain, id));
    contentWriter(batch).release(reference(id), referrer(domain));
  }

  private static Stream<byte[]> accountKeys(QuarantineEntry entry) {
    return entry.recipients().stream()
        .flatMap(recipient -> recipient.account().stream())
        .map(account -> QuarantineKeys.ofAccount(entry.domain(), account, entry.id()));
  }

  private CompletionStage<Void> drain(
      String domain, KeyRange range, Function<Pair, CompletionStage<Void>> action) {
    return Stages.repeat(
        range,
        rest ->
            store
                .scanAtLeader(store.partitionOf(domain), rest, PAGE_SIZE)
                .thenCompose(
                    page ->
                        Stages.mapInBatches(page, action)
                            .thenApply(
                                done ->
                                    page.size() < PAGE_SIZE
                                        ? Optional.empty()
                                        : Optional.of(rest.after(page.get(PAGE_SIZE - 1).key())))));
  }

  private CompletionStage<Optional<byte[]>> get(String domain, byte[] key) {
    return store
        .getAtLeader(store.partitionOf(domain), List.of(key))
        .thenApply(values -> values.get(0));
  }

  private ContentBatchWriter contentWriter(WriteBatch.Builder batch) {
    return new ContentBatchWriter(batch, store.clock().latest().instant(), contents.grace());
  }

  private static ContentReference reference(ContentId id) {
    return new ContentReference(id, 0);
  }

  private static String referrer(String domain) {
    return QuarantineKeys.REFERRER_PREFIX + domain;
  }

  /** A pseudo-account whose key puts its contents into the domain's partition. */
  private static AccountId contentOwner(String domain) {
    return new AccountId("quarantine@" + domain, domain);
  }
}
