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
  private final ImmutableIntArray.Builder sizes = ImmutableIntArray.builder();

  private final Map<ByteBuffer, Optional<byte[]>> counters = new HashMap<>();

  LevelDbBatch(WriteBatch batch) {
    this.batch = batch;
  }

  public void put(byte[] key, byte[] value) {
    batch.put(key, value);
    sizes.add(key.length + value.length);
    if (StoreKeys.isCounter(key)) {
      counters.put(ByteBuffer.wrap(key.clone()), Optional.of(value.clone()));
    }
  }

  public void delete(byte[] key) {
    batch.delete(key);
    sizes.add(key.length);
    if (StoreKeys.isCounter(key)) {
      counters.put(ByteBuffer.wrap(key.clone()), Optional.empty());
    }
  }

  /** What becomes of the counters among them; empty: deleted. */
  Map<ByteBuffer, Optional<byte[]>> counters() {
    return counters;
  }

  /** To be closed. */
  WriteBatch batch() {
    return batch;
  }

  /** Of each pair, in their order. */
  ImmutableIntArray sizes() {
    return sizes.build();
  }
}
