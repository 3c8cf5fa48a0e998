package dev.staffetta.store.table;

import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes to rows of one partition, which are applied together if all requirements hold. A change
 * under a {@link DomainKey} also requires that the domain has not been removed. Not thread-safe.
 */
public final class Transaction {
  private final Tables tables;
  private final WriteBatch.Builder batch = WriteBatch.builder();
  private final Set<DomainGeneration> requiredGenerations = new HashSet<>();
  private boolean onlyDeletes = true;

  Transaction(Tables tables) {
    this.tables = tables;
  }

  /** The row must still be as it was read. */
  public Transaction require(Row<?, ?> read) {
    batch.requireUnchanged(read.encodedKey(), read.stored());
    return this;
  }

  /** The domain must not have been removed since its generation was read. */
  public Transaction require(DomainGeneration generation) {
    if (requiredGenerations.add(generation)) {
      batch.requireUnchanged(
          DomainGeneration.CURRENT.encode(generation.domain()),
          Optional.of(generation.number()).filter(number -> number != 0).map(Longs::toByteArray));
    }
    return this;
  }

  /** The row must exist, whatever its value. */
  public <K> Transaction requirePresent(Table<K, ?> table, K key) {
    batch.requirePresent(table.encode(key));
    return this;
  }

  /** No row's key may begin with this one; see {@link Table#startingWith(Object)}. */
  public <K> Transaction requireNoneStartingWith(Table<K, ?> table, K prefix) {
    batch.requireNoneBeginningWith(table.encode(prefix));
    return this;
  }

  /** Adds a row that must not exist yet, with its index entries. */
  public <K, V> Transaction insert(Table<K, V> table, K key, V value) {
    return replace(table.row(key, Optional.empty()), value);
  }

  /** Replaces a row that must still be as it was read, with its index entries. */
  public <K, V> Transaction replace(Row<K, V> read, V value) {
    unindex(read);
    read.table().indexEntries(read.key(), value).forEach(entry -> entry.addTo(batch));
    return write(read.table(), read.key(), value);
  }

  /** Deletes a row that must still be as it was read, with its index entries. */
  public <K, V> Transaction delete(Row<K, V> read) {
    unindex(read);
    batch.delete(read.encodedKey());
    return this;
  }

  /** Sets a row of a table without indexes, whatever its value was. */
  public <K, V> Transaction put(Table<K, V> table, K key, V value) {
    return write(unindexed(table), key, value);
  }

  /** Deletes a row of a table without indexes, if it exists. */
  public <K> Transaction delete(Table<K, ?> table, K key) {
    batch.delete(encode(unindexed(table), key));
    return this;
  }

  /** Adds to a counter. An absent one counts as 0, and one that reaches 0 is deleted. */
  public <K> Transaction add(Table<K, Long> counters, K key, long amount) {
    tables.requireWritable(counters);
    onlyDeletes &= amount <= 0;
    batch.add(encode(unindexed(counters), key), amount);
    return this;
  }

  /**
   * Gives a job work; see {@code DueQueue}.
   *
   * @param subject appends what is due, beginning with its owner
   */
  public Transaction markDue(DueIndex index, Instant time, UnaryOperator<KeyBuilder> subject) {
    batch.put(subject.apply(index.key(time)).build(), DueIndex.uniqueValue());
    return this;
  }

  /** Adds requirements or deletions that the core makes, such as the fence of an erasure. */
  public Transaction include(Consumer<WriteBatch.Builder> part) {
    part.accept(batch);
    return this;
  }

  /** Lets the transaction pass when the disk is nearly full, as one that only deletes does. */
  public Transaction allowOnFullDisk() {
    batch.markFreesSpace();
    return this;
  }

  /**
   * Writes the changes durably, from any node.
   *
   * @return fails as {@link Tables#retry} expects if a requirement does not hold
   */
  public CompletionStage<Void> commit() {
    if (batch.changes() == 0) {
      return Stages.done();
    }
    if (onlyDeletes) {
      batch.markFreesSpace();
    }
    return tables.write(batch.build());
  }

  /** As {@link #commit}, but returns false if a requirement does not hold. */
  public CompletionStage<Boolean> tryCommit() {
    return CompareAndSet.isApplied(commit());
  }

  private <K, V> Transaction write(Table<K, V> table, K key, V value) {
    tables.requireWritable(table);
    onlyDeletes = false;
    batch.put(encode(table, key), table.values().encode(value, table));
    return this;
  }

  private <K, V> void unindex(Row<K, V> read) {
    require(read);
    if (read.table().isIndexed()) {
      read.value()
          .map(before -> read.table().indexEntries(read.key(), before))
          .orElse(List.of())
          .forEach(entry -> entry.removeFrom(batch));
    }
  }

  private <K> byte[] encode(Table<K, ?> table, K key) {
    if (key instanceof DomainKey ofDomain) {
      require(ofDomain.generation());
    }
    return table.encode(key);
  }

  private static <K, V> Table<K, V> unindexed(Table<K, V> table) {
    if (table.isIndexed()) {
      throw new IllegalArgumentException(
          "the table " + table + " has indexes, so a change needs the row as it was read");
    }
    return table;
  }
}
