package dev.staffetta.store.leveldb;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.iq80.leveldb.WriteBatch;

/** The changes of one log entry, to be written to LevelDB. */
public final class LevelDbBatch {
  private final WriteBatch batch;
  private final ImmutableIntArray.Builder changeSizes = ImmutableIntArray.builder();

  private final Map<ByteBuffer, Optional<byte[]>> changedCounters = new HashMap<>();

  LevelDbBatch(WriteBatch batch) {
    this.batch = batch;
  }

  public void put(byte[] key, byte[] value) {
    batch.put(key, value);
    changeSizes.add(key.length + value.length);
    if (StoreKeys.isCounter(key)) {
      changedCounters.put(ByteBuffer.wrap(key.clone()), Optional.of(value.clone()));
    }
  }

  public void delete(byte[] key) {
    batch.delete(key);
    changeSizes.add(key.length);
    if (StoreKeys.isCounter(key)) {
      changedCounters.put(ByteBuffer.wrap(key.clone()), Optional.empty());
    }
  }

  /** The counters that this batch changes; an empty value means deleted. */
  Map<ByteBuffer, Optional<byte[]>> counters() {
    return changedCounters;
  }

  /** The underlying LevelDB batch, which the caller must close. */
  WriteBatch batch() {
    return batch;
  }

  /** The size in bytes of each change, in the order of the changes. */
  ImmutableIntArray sizes() {
    return changeSizes.build();
  }
}
