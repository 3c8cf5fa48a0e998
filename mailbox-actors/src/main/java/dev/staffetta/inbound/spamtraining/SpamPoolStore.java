package dev.staffetta.inbound.spamtraining;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.spam.learning.LearningScope;
import dev.staffetta.spam.learning.SampleLabel;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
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

  /** Longer than a node goes on with cached settings, or with a rebuild that it has begun. */
  private static final Duration WITHDRAWAL_PERIOD = Duration.ofMinutes(2);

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

  /** Whether the pool is kept within its capacity; not while its job is paused or set aside. */
  boolean isMaintained(PoolId pool) {
    return store.jobs().mayRun(Job.SPAM_TRAINING, pool.name());
  }

  /**
   * Stores feedback that changes what messages are taken for. Unless it is explicit, only for an
   * account that has a pool.
   */
  CompletionStage<Void> addFeedback(
      AccountId account, SpamFeedback feedback, List<ContentId> messages, Instant time) {
    PoolId pool = PoolId.of(account);
    List<byte[]> keys = new ArrayList<>(List.of(pool.existence()));
    for (ContentId content : messages) {
      keys.add(pool.report(content));
      keys.add(pool.sample(account, content));
    }
    return get(pool, keys)
        .thenCompose(
            values -> {
              WriteBatch.Builder batch = due(pool);
              int unchanged = batch.changes();
              for (int i = 0; i < messages.size(); i++) {
                byte[] key = pool.report(messages.get(i));
                feedback
                    .labelAfter(currentLabel(values.get(2 * i + 1), values.get(2 * i + 2)))
                    .map(
                        label ->
                            new PendingReport(
                                label.isSpam(), feedback == SpamFeedback.ANSWERED, time))
                    .ifPresent(report -> batch.put(key, report.toBytes()));
              }
              boolean isWanted = feedback.isExplicit() || values.get(0).isPresent();
              return isWanted && batch.changes() > unchanged ? write(pool, batch) : Stages.done();
            });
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

  /**
   * Has the samples of a domain or an account deleted from a shared pool: now, and again when those
   * that are under way have arrived.
   */
  CompletionStage<Void> withdraw(PoolId pool, String contributor) {
    Instant end = store.clock().latest().instant().plus(WITHDRAWAL_PERIOD);
    // Rounded, so that many withdrawals cause one more rebuild.
    Instant again = end.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1));
    WriteBatch.Builder batch =
        WriteBatch.builder()
            .markFreesSpace()
            .requirePresent(pool.existence())
            .put(pool.withdrawal(PoolId.hash(contributor)), Longs.toByteArray(end.toEpochMilli()))
            .put(pool.due(Instant.EPOCH), DueIndex.uniqueValue())
            .put(pool.due(again), DueIndex.uniqueValue());
    return exists(pool)
        .thenCompose(
            exists ->
                exists
                    ? CompareAndSet.isApplied(write(pool, batch)).thenRun(() -> {})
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

  private static Optional<SampleLabel> currentLabel(
      Optional<byte[]> report, Optional<byte[]> sample) {
    return report
        .flatMap(PendingReport::fromBytes)
        .map(PendingReport::label)
        .or(() -> sample.map(SpamSample::fromBytes).map(SpamSample::label));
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
