package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reads and writes keys at the leader of a name's partition, from any node. Thread-safe. */
final class RecordStore {
  /** Records per read or write; a page of them fits one message between nodes. */
  static final int PAGE_SIZE = 250;

  private final Store store;

  RecordStore(Store store) {
    this.store = store;
  }

  CompletionStage<Optional<byte[]>> get(String ownerName, byte[] key) {
    return get(ownerName, List.of(key)).thenApply(values -> values.get(0));
  }

  CompletionStage<List<Optional<byte[]>>> get(String ownerName, List<byte[]> keys) {
    return keys.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : store.getAtLeader(store.partitionOf(ownerName), keys);
  }

  CompletionStage<List<Optional<byte[]>>> firstKeys(String ownerName, List<byte[]> prefixes) {
    return prefixes.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : store.firstKeysAtLeader(store.partitionOf(ownerName), prefixes);
  }

  /** The first pairs of a range, at most {@link #PAGE_SIZE}; empty only if the range is empty. */
  CompletionStage<List<KeyValueScan.Pair>> scan(String ownerName, KeyRange range) {
    return store.scanAtLeader(store.partitionOf(ownerName), range, PAGE_SIZE);
  }

  /** Runs a step for each page of a range. */
  CompletionStage<Void> eachPage(
      String ownerName,
      KeyRange range,
      Function<List<KeyValueScan.Pair>, CompletionStage<?>> step) {
    return Stages.repeat(
        range, rest -> nextPage(ownerName, rest, page -> step.apply(page).thenApply(done -> true)));
  }

  /**
   * Runs a step for each page of a range while the slice lasts, and returns whether it has reached
   * the end. Each scan begins after the page before, so none walks over the tombstones of keys that
   * a step has deleted.
   *
   * @param step returns whether it has finished its page; if not, the page is read again
   */
  CompletionStage<Boolean> eachPage(
      String ownerName,
      KeyRange range,
      TimeSlice slice,
      Function<List<KeyValueScan.Pair>, CompletionStage<Boolean>> step) {
    return slice
        .repeat(range, rest -> nextPage(ownerName, rest, step))
        .thenApply(Optional::isEmpty);
  }

  /** Writes a batch, and returns whether its requirements were met. */
  CompletionStage<Boolean> write(String ownerName, WriteBatch.Builder batch) {
    return CompareAndSet.isApplied(
        store.writeAtLeader(store.partitionOf(ownerName), batch.build()));
  }

  CompletionStage<Boolean> schedule(DueTask task) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    task.writeTo(batch);
    return write(task.name(), batch);
  }

  /** Runs a step for the first page of a range, and returns the rest; empty if there is no page. */
  private CompletionStage<Optional<KeyRange>> nextPage(
      String ownerName,
      KeyRange range,
      Function<List<KeyValueScan.Pair>, CompletionStage<Boolean>> step) {
    return scan(ownerName, range)
        .thenCompose(
            page ->
                page.isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : step.apply(page)
                        .thenApply(
                            isFinished -> Optional.of(isFinished ? after(range, page) : range)));
  }

  private static KeyRange after(KeyRange range, List<KeyValueScan.Pair> page) {
    return range.after(page.get(page.size() - 1).key());
  }
}
