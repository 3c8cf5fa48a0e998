package dev.staffetta.store.table;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyPartitioner;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Reads and changes tables from any node. Each call goes to the leader of the partition that its
 * keys belong to, also during a split, so a read sees every acknowledged change. Thread-safe.
 */
public final class Tables {
  /** When several writers change the same row at once, all but one try again. */
  private static final int MAX_ATTEMPTS = 32;

  /** The feature level from which a split moves the keys of {@link KeyFamily#DOMAIN_TABLE}. */
  private static final int DOMAIN_TABLE_LEVEL = 6;

  private final Store store;
  private final OptionalInt fixedPartition;

  public Tables(Store store) {
    this(store, OptionalInt.empty());
  }

  private Tables(Store store, OptionalInt fixedPartition) {
    this.store = store;
    this.fixedPartition = fixedPartition;
  }

  /** Runs a read and a transaction, and both again if a requirement of the transaction fails. */
  public static <T> CompletionStage<T> retry(Supplier<CompletionStage<T>> readAndCommit) {
    return CompareAndSet.retry(MAX_ATTEMPTS, readAndCommit);
  }

  /** For rows that belong to a partition, and for ranges that span several of its owners. */
  public Tables inPartition(int partition) {
    return new Tables(store, OptionalInt.of(partition));
  }

  public CompletionStage<DomainGeneration> generationOf(String domain) {
    return find(DomainGeneration.CURRENT, domain)
        .thenApply(number -> new DomainGeneration(domain, number.orElse(0L)));
  }

  public <K, V> CompletionStage<Optional<V>> find(Table<K, V> table, K key) {
    return read(table, key).thenApply(Row::value);
  }

  public <K, V> CompletionStage<Row<K, V>> read(Table<K, V> table, K key) {
    return readAll(table, List.of(key)).thenApply(rows -> rows.get(0));
  }

  /** Reads rows of one partition in one request, in the order of their keys. */
  public <K, V> CompletionStage<List<Row<K, V>>> readAll(Table<K, V> table, List<K> keys) {
    if (keys.isEmpty()) {
      return completedStage(List.of());
    }
    List<byte[]> encoded = keys.stream().map(table::encode).toList();
    return store
        .getAtLeader(partitionOf(encoded.get(0)), encoded)
        .thenApply(values -> Streams.zip(keys.stream(), values.stream(), table::row).toList());
  }

  /** The first rows of a range; fewer than {@code limit} only at its end. */
  public <K, V> CompletionStage<List<Row<K, V>>> scan(RowRange<K, V> range, int limit) {
    return range.isEmpty()
        ? completedStage(List.of())
        : store.scanAtLeader(partitionOf(range), range.keys(), limit).thenApply(range::rows);
  }

  /**
   * The first stored key that begins with each prefix, in one request to one partition; see {@link
   * Table#startingWith(Object)}.
   */
  public <K> CompletionStage<List<Optional<K>>> firstKeys(Table<K, ?> table, List<K> prefixes) {
    if (prefixes.isEmpty()) {
      return completedStage(List.of());
    }
    List<byte[]> encoded = prefixes.stream().map(table::encode).toList();
    return store
        .firstKeysAtLeader(partitionOf(encoded.get(0)), encoded)
        .thenApply(keys -> keys.stream().map(key -> key.map(table::decodeKey)).toList());
  }

  /** For a range that belongs to one name, although its bounds do not show that. */
  public Tables inPartitionOf(String name) {
    return inPartition(store.partitionOf(name));
  }

  /** The values of {@link #scan}. */
  public <V> CompletionStage<List<V>> values(RowRange<?, V> range, int limit) {
    return scan(range, limit)
        .thenApply(rows -> rows.stream().map(row -> row.value().orElseThrow()).toList());
  }

  /** Runs a step for each page of a range, one after the other. The step may delete its rows. */
  public <K, V> CompletionStage<Void> forEachPage(
      RowRange<K, V> range, int pageSize, Function<List<Row<K, V>>, CompletionStage<?>> step) {
    return Stages.repeat(
        range, rest -> scan(rest, pageSize).thenCompose(page -> visit(rest, page, pageSize, step)));
  }

  public Transaction transaction() {
    return new Transaction(this);
  }

  /**
   * Changes one row atomically, and returns its new value.
   *
   * @param change from and to empty for no row; called again if another change came first
   */
  public <K, V> CompletionStage<Optional<V>> update(
      Table<K, V> table, K key, UnaryOperator<Optional<V>> change) {
    return retry(() -> read(table, key).thenCompose(row -> set(row, change.apply(row.value()))));
  }

  CompletionStage<Void> write(WriteBatch batch) {
    return store.writeAtLeader(partitionOf(batch.changedKeys().get(0)), batch);
  }

  void requireWritable(Table<?, ?> table) {
    if (table.family() == KeyFamily.DOMAIN_TABLE && store.finalizedLevel() < DOMAIN_TABLE_LEVEL) {
      throw new Refusal(
          Refusal.Code.UNAVAILABLE, "this has to wait until the cluster's upgrade is finalized");
    }
  }

  private <K, V> CompletionStage<Optional<V>> set(Row<K, V> row, Optional<V> value) {
    if (value.equals(row.value())) {
      return completedStage(value);
    }
    Transaction change =
        value.isPresent() ? transaction().replace(row, value.get()) : transaction().delete(row);
    return change.commit().thenApply(written -> value);
  }

  private static <K, V> CompletionStage<Optional<RowRange<K, V>>> visit(
      RowRange<K, V> range,
      List<Row<K, V>> page,
      int pageSize,
      Function<List<Row<K, V>>, CompletionStage<?>> step) {
    Optional<RowRange<K, V>> rest =
        page.size() < pageSize
            ? Optional.empty()
            : Optional.of(range.after(Iterables.getLast(page).encodedKey()));
    return page.isEmpty() ? completedStage(rest) : step.apply(page).thenApply(done -> rest);
  }

  private int partitionOf(byte[] key) {
    return fixedPartition.orElseGet(
        () ->
            KeyPartitioner.partitionOf(key, store.layout())
                .orElseThrow(() -> needsPartition(KeyFamily.of(key).orElseThrow())));
  }

  private int partitionOf(RowRange<?, ?> range) {
    KeyFamily family = range.table().family();
    return fixedPartition.orElseGet(
        () ->
            family.split() == KeyFamily.Split.KEEP_IN_FIRST
                ? 0
                : KeyPartitioner.partitionOf(range.keys(), store.layout())
                    .orElseThrow(() -> needsPartition(family)));
  }

  private static IllegalArgumentException needsPartition(KeyFamily family) {
    return new IllegalArgumentException(
        "these keys of " + family + " do not name one owner; use Tables.inPartition");
  }
}
