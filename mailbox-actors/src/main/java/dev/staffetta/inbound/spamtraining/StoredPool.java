package dev.staffetta.inbound.spamtraining;

import com.google.common.collect.Iterables;
import dev.staffetta.spam.learning.LearnedModel;
import dev.staffetta.spam.learning.ModelBuilder;
import dev.staffetta.spam.learning.SampleLabel;
import dev.staffetta.spam.learning.SamplePool;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool as its leader has read it, with the changes that are not written yet. Blocks; not
 * thread-safe.
 */
final class StoredPool {
  private static final Logger log = LoggerFactory.getLogger(StoredPool.class);

  private static final int SAMPLES_PER_READ = 1000;

  private final Store store;
  private final int partition;
  private final PoolId id;
  private final SamplePool<ByteString> samples;
  private final Map<ByteString, SpamSample> added = new LinkedHashMap<>();
  private final List<ByteString> evicted = new ArrayList<>();

  private StoredPool(Store store, int partition, PoolId id) {
    this.store = store;
    this.partition = partition;
    this.id = id;
    this.samples = new SamplePool<>(id.scope());
  }

  /** Reads a pool, and deletes the samples that were withdrawn or exceed its capacity. */
  static StoredPool read(Store store, int partition, PoolId id) {
    StoredPool pool = new StoredPool(store, partition, id);
    ReplicaReader replica = store.reader(partition);
    Map<Long, Instant> withdrawn = new HashMap<>();
    List<KeyValueScan.Pair> over = new ArrayList<>();
    for (KeyValueScan.Pair pair : replica.first(id.withdrawals(), Integer.MAX_VALUE)) {
      Instant end = Instant.ofEpochMilli(StoredValues.counter(Optional.of(pair.value())));
      withdrawn.put(ByteBuffer.wrap(pair.key()).getLong(pair.key().length - Long.BYTES), end);
      if (end.isBefore(store.clock().earliest().instant())) {
        over.add(pair);
      }
    }
    List<KeyValueScan.Pair> page = replica.first(id.samples(), SAMPLES_PER_READ);
    while (!page.isEmpty()) {
      pool.load(page, withdrawn);
      page = replica.first(id.samples().after(Iterables.getLast(page).key()), SAMPLES_PER_READ);
    }
    pool.deleteUnchanged(over);
    return pool;
  }

  PoolId id() {
    return id;
  }

  Optional<SampleLabel> label(byte[] key) {
    return samples.get(ByteString.fromArray(key)).map(SpamSample::label);
  }

  boolean has(Predicate<SampleLabel> label) {
    return samples.samples().stream().map(SpamSample::label).anyMatch(label);
  }

  void put(byte[] key, SpamSample sample) {
    samples.put(ByteString.fromArray(key), sample);
    added.put(ByteString.fromArray(key), sample);
  }

  /** Deletes keys, unless one of them has changed since it was read; returns whether it did. */
  boolean deleteUnchanged(Collection<KeyValueScan.Pair> pairs) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    pairs.forEach(pair -> batch.requireEquals(pair.key(), pair.value()).delete(pair.key()));
    return pairs.isEmpty() || write(batch);
  }

  int size() {
    return samples.samples().size();
  }

  LearnedModel build() {
    evicted.addAll(samples.trim());
    return ModelBuilder.build(id.scope(), samples.samples());
  }

  /** Writes a model, with the changed samples. Returns false if the pool has been deleted. */
  boolean write(LearnedModel model) {
    WriteBatch.Builder batch =
        WriteBatch.builder()
            .requirePresent(id.existence())
            .put(id.version(), DueIndex.uniqueValue())
            .put(id.model(), model.toBytes());
    for (ByteString key : evicted) {
      added.remove(key);
      batch.delete(key.toArray());
    }
    added.forEach((key, sample) -> batch.put(key.toArray(), sample.toBytes()));
    return write(added.isEmpty() ? batch.markFreesSpace() : batch);
  }

  /**
   * Trims after each page, since any number of samples may have arrived while the job was paused.
   */
  private void load(List<KeyValueScan.Pair> page, Map<Long, Instant> withdrawn) {
    List<byte[]> unwanted = new ArrayList<>();
    for (KeyValueScan.Pair pair : page) {
      Optional<SpamSample> sample =
          parse(pair)
              .filter(
                  found ->
                      PoolId.contributorsOf(pair.key()).stream()
                          .noneMatch(
                              hash ->
                                  found
                                      .time()
                                      .isBefore(withdrawn.getOrDefault(hash, Instant.MIN))));
      sample.ifPresentOrElse(
          found -> samples.put(ByteString.fromArray(pair.key()), found),
          () -> unwanted.add(pair.key()));
    }
    samples.trim().forEach(key -> unwanted.add(key.toArray()));
    if (!unwanted.isEmpty()) {
      WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
      unwanted.forEach(batch::delete);
      write(batch);
    }
  }

  private Optional<SpamSample> parse(KeyValueScan.Pair pair) {
    try {
      return Optional.of(SpamSample.fromBytes(pair.value()));
    } catch (IllegalArgumentException e) {
      log.warn("{}: an unreadable spam sample is deleted: {}", id.name(), e.getMessage());
      return Optional.empty();
    }
  }

  private boolean write(WriteBatch.Builder batch) {
    return SpamTrainingJob.await(CompareAndSet.isApplied(store.write(partition, batch.build())));
  }
}
