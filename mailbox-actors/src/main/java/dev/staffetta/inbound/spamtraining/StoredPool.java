package dev.staffetta.inbound.spamtraining;

import com.google.common.collect.Iterables;
import dev.staffetta.spam.learning.LearnedModel;
import dev.staffetta.spam.learning.ModelBuilder;
import dev.staffetta.spam.learning.SampleLabel;
import dev.staffetta.spam.learning.SamplePool;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private final List<byte[]> obsolete = new ArrayList<>();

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
    Set<Long> withdrawn = new HashSet<>();
    for (byte[] key : replica.firstKeys(id.withdrawals(), Integer.MAX_VALUE)) {
      withdrawn.add(ByteBuffer.wrap(key).getLong(key.length - Long.BYTES));
      pool.obsolete.add(key);
    }
    List<KeyValueScan.Pair> page = replica.first(id.samples(), SAMPLES_PER_READ);
    while (!page.isEmpty()) {
      pool.load(page, withdrawn);
      page = replica.first(id.samples().after(Iterables.getLast(page).key()), SAMPLES_PER_READ);
    }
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

  /** Deletes a request that has been carried out, together with the new model. */
  void markDone(byte[] key) {
    obsolete.add(key);
  }

  int size() {
    return samples.samples().size();
  }

  /** Builds the model, and writes it with the changes. Does nothing if the pool was deleted. */
  LearnedModel rebuild() {
    for (ByteString evicted : samples.trim()) {
      added.remove(evicted);
      obsolete.add(evicted.toArray());
    }
    LearnedModel model = ModelBuilder.build(id.scope(), samples.samples());
    WriteBatch.Builder batch =
        WriteBatch.builder()
            .requirePresent(id.existence())
            .put(id.version(), DueIndex.uniqueValue())
            .put(id.model(), model.toBytes());
    added.forEach((key, sample) -> batch.put(key.toArray(), sample.toBytes()));
    obsolete.forEach(batch::delete);
    write(added.isEmpty() ? batch.markFreesSpace() : batch);
    return model;
  }

  /**
   * Trims after each page, since any number of samples may have arrived while the job was paused.
   */
  private void load(List<KeyValueScan.Pair> page, Set<Long> withdrawn) {
    List<byte[]> unwanted = new ArrayList<>();
    for (KeyValueScan.Pair pair : page) {
      Optional<SpamSample> sample =
          PoolId.isSampleOfAny(pair.key(), withdrawn) ? Optional.empty() : parse(pair);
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

  private void write(WriteBatch.Builder batch) {
    SpamTrainingJob.await(CompareAndSet.isApplied(store.write(partition, batch.build())));
  }
}
