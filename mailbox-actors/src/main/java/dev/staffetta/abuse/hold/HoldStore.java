package dev.staffetta.abuse.hold;

import dev.staffetta.async.Stages;
import dev.staffetta.model.Sender;
import dev.staffetta.ports.SenderHolds.Status;
import dev.staffetta.store.DataVersion;
import dev.staffetta.store.PartitionOutages.MinRevision;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan.Pair;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads holds at the leader, and changes each atomically with its indexes and notices. */
final class HoldStore {
  private static final int MAX_ATTEMPTS = 10;
  private static final int PAGE_SIZE = 500;

  private final Store store;

  HoldStore(Store store) {
    this.store = store;
  }

  HoldUsage usage() {
    return new HoldUsage(this);
  }

  /** Reads this node's replica, which may be out of date. Fails if there is none. */
  <T> CompletionStage<T> readLocally(Function<ReplicaReader, T> reading) {
    return store.read(HoldKeys.PARTITION, reading);
  }

  /** Reads any node's replica that has reached a revision. */
  CompletionStage<List<Pair>> scanSurvivor(KeyRange range, int limit, long minRevision) {
    return store
        .outages()
        .scanSurvivor(
            HoldKeys.PARTITION, range, limit, new MinRevision(HoldKeys.revision(), minRevision));
  }

  /** The count of the changes that the queues must know of. */
  CompletionStage<DataVersion> revision() {
    return DataVersion.read(
        this::epoch, () -> get(HoldKeys.revision()).thenApply(HoldCodec::counter));
  }

  /** When the holds were last rolled back. */
  long epoch() {
    return store.recoveryEpochOfFirstPartition();
  }

  /** As {@link #find}, but does not wait for a partition that has no leader. */
  CompletionStage<Hold> findOrRefuse(Sender sender) {
    return store.outages().orRefuse(HoldKeys.PARTITION, () -> find(sender));
  }

  CompletionStage<Hold> find(Sender sender) {
    return get(HoldKeys.hold(sender)).thenApply(stored -> decode(sender, stored));
  }

  CompletionStage<Hold> change(Sender sender, UnaryOperator<Hold> change) {
    return change(sender, change, (before, batch) -> Stages.done());
  }

  /**
   * Changes a hold, and returns its new state.
   *
   * @param beforeWrite gets the old state if there is a change; may add to the batch, or refuse
   */
  CompletionStage<Hold> change(
      Sender sender,
      UnaryOperator<Hold> change,
      BiFunction<Hold, WriteBatch.Builder, CompletionStage<Void>> beforeWrite) {
    byte[] key = HoldKeys.hold(sender);
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            get(key)
                .thenCompose(
                    stored -> {
                      Hold before = decode(sender, stored);
                      Hold after = change.apply(before);
                      if (after.equals(before)) {
                        return CompletableFuture.completedStage(before);
                      }
                      WriteBatch.Builder batch =
                          replacement(before, after).requireUnchanged(key, stored);
                      return beforeWrite
                          .apply(before, batch)
                          .thenCompose(
                              allowed ->
                                  keepsUsage(before, after)
                                      ? Stages.done()
                                      : usage().set(batch, before.sender(), 0, 0))
                          .thenCompose(counted -> write(batch))
                          .thenApply(written -> after);
                    }));
  }

  /** Deletes the hold of an entry in the expiry index, unless it has changed since. */
  CompletionStage<Boolean> forget(Pair entry) {
    Hold hold = HoldCodec.hold(entry.value());
    WriteBatch.Builder batch =
        WriteBatch.builder()
            .requireEquals(entry.key(), entry.value())
            .add(HoldKeys.senderCount(hold.status()), -1)
            .delete(HoldKeys.heldMessages(hold.sender()))
            .delete(HoldKeys.heldBytes(hold.sender()));
    HoldKeys.all(hold).forEach(batch::delete);
    return CompareAndSet.isApplied(write(batch));
  }

  CompletionStage<Optional<byte[]>> get(byte[] key) {
    return store.getAtLeader(HoldKeys.PARTITION, List.of(key)).thenApply(values -> values.get(0));
  }

  CompletionStage<List<Long>> counters(byte[]... keys) {
    return store
        .getAtLeader(HoldKeys.PARTITION, List.of(keys))
        .thenApply(values -> values.stream().map(HoldCodec::counter).toList());
  }

  CompletionStage<List<Hold>> first(KeyRange index, int limit) {
    return store
        .scanAtLeader(HoldKeys.PARTITION, index, limit)
        .thenApply(pairs -> pairs.stream().map(pair -> HoldCodec.hold(pair.value())).toList());
  }

  CompletionStage<Void> forEachPage(
      KeyRange range, Function<List<Pair>, CompletionStage<?>> handler) {
    return Stages.repeat(
        range,
        rest ->
            store
                .scanAtLeader(HoldKeys.PARTITION, rest, PAGE_SIZE)
                .thenCompose(page -> handler.apply(page).thenApply(done -> page))
                .thenApply(
                    page ->
                        page.size() < PAGE_SIZE
                            ? Optional.empty()
                            : Optional.of(rest.after(page.get(PAGE_SIZE - 1).key()))));
  }

  /** Writes even to a nearly full disk, since holding and discarding spam must remain possible. */
  CompletionStage<Void> write(WriteBatch.Builder batch) {
    return store.writeAtLeader(HoldKeys.PARTITION, batch.markFreesSpace().build());
  }

  /** An account that has moved is counted again, in its new domain, by the sweep. */
  private static boolean keepsUsage(Hold before, Hold after) {
    return after.status() == Status.HELD
        && before.sender().domain().equals(after.sender().domain());
  }

  private static Hold decode(Sender sender, Optional<byte[]> stored) {
    return stored.map(HoldCodec::hold).orElseGet(() -> Hold.none(sender));
  }

  private static WriteBatch.Builder replacement(Hold before, Hold after) {
    WriteBatch.Builder batch = WriteBatch.builder();
    byte[] value = HoldCodec.encode(after);
    HoldKeys.all(before).forEach(batch::delete);
    HoldKeys.all(after).forEach(key -> batch.put(key, value));
    HoldNotice.of(before, after)
        .forEach(notice -> batch.put(HoldKeys.notice(notice.id()), HoldCodec.encode(notice)));
    if (before.version() == 0) {
      batch.add(HoldKeys.senderCount(after.status()), 1);
    } else if (before.status() != after.status()) {
      batch
          .add(HoldKeys.senderCount(before.status()), -1)
          .add(HoldKeys.senderCount(after.status()), 1);
    }
    if (before.stopsMail() != after.stopsMail()
        || !before.discard().equals(after.discard())
        || !before.sender().domain().equals(after.sender().domain())) {
      batch.add(HoldKeys.revision(), 1);
    }
    return batch;
  }
}
