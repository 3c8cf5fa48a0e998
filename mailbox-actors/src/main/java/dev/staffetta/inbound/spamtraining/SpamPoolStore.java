package dev.staffetta.inbound.spamtraining;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.spam.learning.LearningScope;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.apache.pekko.util.ByteString;

/**
 * Writes to the pools from any node. {@link SpamTrainingJob}, on a pool's leader, does the rest.
 * Callers check {@link #isAvailable} first.
 */
final class SpamPoolStore {
  /** An import's folders are sampled once it has paused for this long. */
  private static final Duration SAMPLING_DELAY = Duration.ofSeconds(2);

  private static final int DELETES_PER_WRITE = 200;

  private final Store store;
  private final RollingUpgradeGate upgradeGate;

  SpamPoolStore(Store store, RollingUpgradeGate upgradeGate) {
    this.store = store;
    this.upgradeGate = upgradeGate;
  }

  /** False until an upgrade from a release without pools is finalized. */
  boolean isAvailable() {
    return upgradeGate.isOpen(Feature.SPAM_PROTECTION);
  }

  /** Stores feedback. Unless it is explicit, only for an account that has a pool. */
  CompletionStage<Void> addFeedback(AccountId account, SpamFeedback feedback, Instant time) {
    PoolId pool = PoolId.of(account);
    CompletionStage<Boolean> isWanted =
        feedback.kind().isExplicit() ? completedStage(true) : exists(pool);
    return isWanted.thenCompose(
        wanted ->
            wanted
                ? write(pool, due(pool).put(pool.newFeedback(time), feedback.toBytes()))
                : Stages.done());
  }

  /** Has the account's folders sampled soon. */
  CompletionStage<Void> requestSampling(AccountId account) {
    PoolId pool = PoolId.of(account);
    Instant time =
        store.clock().latest().instant().plus(SAMPLING_DELAY).truncatedTo(ChronoUnit.SECONDS);
    return write(
        pool,
        WriteBatch.builder()
            .put(pool.existence(), new byte[0])
            .put(pool.samplingRequest(), Longs.toByteArray(time.toEpochMilli()))
            .put(pool.due(time), DueIndex.uniqueValue()));
  }

  /** Adds samples by their keys, or replaces them. */
  CompletionStage<Void> put(PoolId pool, Map<ByteString, SpamSample> samples) {
    WriteBatch.Builder batch = due(pool);
    samples.forEach((key, sample) -> batch.put(key.toArray(), sample.toBytes()));
    return write(pool, batch);
  }

  /**
   * Adds the sample of a delivery, unless its recipient was quicker to report it, or has been
   * purged.
   *
   * @param rebuilds whether it is worth a new model
   */
  CompletionStage<Boolean> addDelivery(
      PoolId pool, byte[] key, SpamSample sample, boolean rebuilds) {
    WriteBatch.Builder batch = rebuilds ? due(pool) : WriteBatch.builder();
    if (pool.scope() == LearningScope.ACCOUNT || !rebuilds) {
      batch.requirePresent(pool.existence());
    }
    return CompareAndSet.isApplied(
        write(pool, batch.requireAbsent(key).put(key, sample.toBytes())));
  }

  /** Has the samples of a domain or an account deleted from a shared pool. */
  CompletionStage<Void> withdraw(PoolId pool, String contributor) {
    return exists(pool)
        .thenCompose(
            exists ->
                exists
                    ? write(
                        pool,
                        due(pool)
                            .markFreesSpace()
                            .put(pool.withdrawal(PoolId.hash(contributor)), new byte[0]))
                    : Stages.done());
  }

  /**
   * Deletes a pool. The key that says it exists goes first, which fences a model that is being
   * built.
   */
  CompletionStage<Void> delete(PoolId pool) {
    return exists(pool)
        .thenCompose(
            exists ->
                exists
                    ? write(
                        pool,
                        WriteBatch.builder()
                            .markFreesSpace()
                            .delete(pool.existence())
                            .delete(pool.model()))
                    : Stages.done())
        .thenCompose(fenced -> Stages.repeat(pool.all(), rest -> deleteSome(pool, rest)));
  }

  /** Reads keys of a pool at its leader. */
  CompletionStage<List<Optional<byte[]>>> get(PoolId pool, List<byte[]> keys) {
    return atLeader(pool, partition -> store.getAtLeader(partition, keys));
  }

  private CompletionStage<Optional<KeyRange>> deleteSome(PoolId pool, KeyRange range) {
    return atLeader(pool, partition -> store.scanAtLeader(partition, range, DELETES_PER_WRITE))
        .thenCompose(
            pairs -> {
              if (pairs.isEmpty()) {
                return completedStage(Optional.empty());
              }
              WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
              pairs.forEach(pair -> batch.delete(pair.key()));
              return write(pool, batch)
                  .thenApply(done -> Optional.of(range.after(Iterables.getLast(pairs).key())));
            });
  }

  private CompletionStage<Boolean> exists(PoolId pool) {
    return get(pool, List.of(pool.existence())).thenApply(values -> values.get(0).isPresent());
  }

  /** Begins a batch that creates the pool if necessary, and has its model rebuilt. */
  private static WriteBatch.Builder due(PoolId pool) {
    return WriteBatch.builder()
        .put(pool.existence(), new byte[0])
        .put(pool.due(Instant.EPOCH), DueIndex.uniqueValue());
  }

  private CompletionStage<Void> write(PoolId pool, WriteBatch.Builder batch) {
    WriteBatch built = batch.build();
    return atLeader(pool, partition -> store.writeAtLeader(partition, built));
  }

  private <T> CompletionStage<T> atLeader(PoolId pool, IntFunction<CompletionStage<T>> request) {
    return store.retryOnSplit(
        () -> {
          int partition = store.partitionOf(pool.name());
          return store.outages().orRefuse(partition, () -> request.apply(partition));
        });
  }
}
