package dev.staffetta.domain.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The JSON records that one feature keeps for a domain, by name. A key is {@code domain 0,
 * generation (8), name}. The generation changes atomically with the domain's removal, so the next
 * owner of the name finds nothing. All reads go to the leader.
 */
public final class DomainRecords {
  /** The prefix of the records that are deleted with their accounts. */
  public static final String ACCOUNTS = "account/";

  private static final List<KeyFamily> FAMILIES = List.of(KeyFamily.MIGRATION, KeyFamily.SCIM);
  private static final int DELETES_PER_WRITE = 200;
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private final Store store;
  private final KeyFamily family;
  private final String domain;
  private final Optional<byte[]> generation;

  /** A record as it was read, which a later write can require to be unchanged. */
  public record StoredRecord(String name, Optional<byte[]> bytes) {
    public <T> Optional<T> as(Class<T> type) {
      try {
        return bytes.isEmpty() ? Optional.empty() : Optional.of(JSON.readValue(bytes.get(), type));
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read the record " + name, e);
      }
    }

    public long counter() {
      return StoredValues.counter(bytes);
    }
  }

  private DomainRecords(Store store, KeyFamily family, String domain, Optional<byte[]> generation) {
    this.store = store;
    this.family = family;
    this.domain = domain;
    this.generation = generation;
  }

  public static CompletionStage<DomainRecords> open(Store store, KeyFamily family, String domain) {
    return store
        .retryOnSplit(
            () ->
                store.getAtLeader(
                    store.partitionOf(domain), List.of(UndeleteKeys.domainGeneration(domain))))
        .thenApply(values -> new DomainRecords(store, family, domain, values.get(0)));
  }

  /**
   * Deletes the records {@link #nameOf} an account, and those that their field {@code indexes}
   * names. A later account may get the same key.
   */
  public static CompletionStage<Void> forgetAccount(Store store, AccountId account) {
    return Stages.each(
        FAMILIES,
        family ->
            CompareAndSet.retry(
                5,
                () ->
                    open(store, family, account.domain())
                        .thenCompose(
                            records ->
                                records
                                    .get(nameOf(account.key()))
                                    .thenCompose(records::deleteWithIndexes))));
  }

  public static String nameOf(String accountKey) {
    return ACCOUNTS + accountKey;
  }

  public String domain() {
    return domain;
  }

  public CompletionStage<StoredRecord> get(String name) {
    return get(List.of(name)).thenApply(entries -> entries.get(0));
  }

  public CompletionStage<List<StoredRecord>> get(List<String> names) {
    if (names.isEmpty()) {
      return completedStage(List.of());
    }
    return store
        .retryOnSplit(
            () ->
                store.getAtLeader(
                    store.partitionOf(domain), names.stream().map(this::key).toList()))
        .thenApply(
            values -> Streams.zip(names.stream(), values.stream(), StoredRecord::new).toList());
  }

  /** The first records whose names begin with the prefix and follow {@code prefix + after}. */
  public CompletionStage<List<StoredRecord>> list(String prefix, String after, int limit) {
    int start = key("").length;
    return scan(KeyRange.beginningWith(key(prefix)).after(key(prefix + after)), limit)
        .thenApply(
            pairs ->
                pairs.stream()
                    .map(
                        pair ->
                            new StoredRecord(
                                new String(pair.key(), start, pair.key().length - start, UTF_8),
                                Optional.of(pair.value())))
                    .toList());
  }

  /**
   * Deletes the records with a prefix, in several writes that each require the guard to be
   * unchanged.
   */
  public CompletionStage<Void> deleteAll(String prefix, StoredRecord guard) {
    return deleteRange(KeyRange.beginningWith(key(prefix)), List.of(guard));
  }

  public Batch batch() {
    return new Batch();
  }

  /** An atomic write. It fails as {@link CompareAndSet} expects, also if the domain was removed. */
  public final class Batch {
    private final WriteBatch.Builder batch =
        WriteBatch.builder().requireUnchanged(UndeleteKeys.domainGeneration(domain), generation);

    private boolean hasPuts;

    /** Lets the write pass when the disk is nearly full, as one that puts no record does. */
    public Batch markFreesSpace() {
      batch.markFreesSpace();
      return this;
    }

    public Batch require(StoredRecord read) {
      batch.requireUnchanged(key(read.name()), read.bytes());
      return this;
    }

    public Batch put(String name, Object value) {
      hasPuts = true;
      try {
        batch.put(key(name), JSON.writeValueAsBytes(value));
        return this;
      } catch (IOException e) {
        throw new UncheckedIOException("cannot write the record " + name, e);
      }
    }

    public Batch delete(String name) {
      batch.delete(key(name));
      return this;
    }

    public Batch add(String counter, long number) {
      batch.add(key(counter), number);
      return this;
    }

    /** Makes the domain due at once. */
    public Batch markDue(DueIndex index) {
      batch.put(index.key(Instant.EPOCH).text(domain).build(), DueIndex.uniqueValue());
      return this;
    }

    public CompletionStage<Void> write() {
      if (!hasPuts) {
        batch.markFreesSpace();
      }
      WriteBatch built = batch.build();
      return store.retryOnSplit(() -> store.writeAtLeader(store.partitionOf(domain), built));
    }
  }

  private CompletionStage<Void> deleteWithIndexes(StoredRecord entry) {
    Optional<JsonNode> record = entry.as(JsonNode.class);
    if (record.isEmpty()) {
      return Stages.done();
    }
    Batch batch = batch().require(entry).delete(entry.name());
    record.get().path("indexes").forEach(name -> batch.delete(name.asText()));
    return batch.write();
  }

  private CompletionStage<Void> deleteRange(KeyRange all, List<StoredRecord> guards) {
    return Stages.repeat(
        all,
        rest ->
            scan(rest, DELETES_PER_WRITE)
                .thenCompose(
                    pairs -> {
                      if (pairs.isEmpty()) {
                        return completedStage(Optional.empty());
                      }
                      Batch deletes = batch();
                      guards.forEach(deletes::require);
                      pairs.forEach(pair -> deletes.batch.delete(pair.key()));
                      return deletes
                          .write()
                          .thenApply(
                              done -> Optional.of(rest.after(Iterables.getLast(pairs).key())));
                    }));
  }

  private CompletionStage<List<KeyValueScan.Pair>> scan(KeyRange range, int limit) {
    return store.retryOnSplit(() -> store.scanAtLeader(store.partitionOf(domain), range, limit));
  }

  private byte[] key(String name) {
    return family.key().text(domain).int64(StoredValues.counter(generation)).utf8(name).build();
  }
}
