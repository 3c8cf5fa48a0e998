package dev.staffetta.store.leveldb;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import dev.staffetta.store.keys.CounterWatch;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Caches the LevelDB values of a few small, frequently read keys. Any thread may read, one thread
 * writes.
 *
 * <p>LevelDB compacts a table into the next level after a hundred reads have missed in it. Each new
 * table spans all keys, so reads of one old key would cause ten times the table's size to be
 * rewritten.
 */
final class CounterCache {
  /** The limit per partition, which amounts to about 400 KB. */
  static final int MAX_ENTRIES = 2048;

  /** Evicts the least recently used entry first. An empty value means the key is absent. */
  private final Map<ByteBuffer, Optional<byte[]>> cachedValues =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(MAX_ENTRIES)
          .<ByteBuffer, Optional<byte[]>>build()
          .asMap();

  /** By group; an entry goes with its reader's last reference. */
  private final Map<ByteBuffer, CounterWatch> watches = new MapMaker().weakValues().makeMap();

  /** Incremented before and after each write, so it is odd while LevelDB is being written. */
  private long writeSequence;

  /** Returns the value of a key, reading it from LevelDB on a cache miss. */
  Optional<byte[]> get(byte[] key, Supplier<Optional<byte[]>> levelDbRead) {
    long sequenceBefore;
    synchronized (this) {
      Optional<byte[]> value = cachedValues.get(ByteBuffer.wrap(key));
      if (value != null) {
        return value.map(byte[]::clone);
      }
      sequenceBefore = writeSequence;
    }
    Optional<byte[]> read = levelDbRead.get();
    synchronized (this) {
      // A value that was read during a write may already be stale, so it is not cached.
      if (writeSequence == sequenceBefore && writeSequence % 2 == 0) {
        cachedValues.put(ByteBuffer.wrap(key.clone()), read.map(byte[]::clone));
      }
    }
    return read;
  }

  /** The cached value of a key; empty if it is absent or not cached. */
  synchronized Optional<byte[]> peek(byte[] key) {
    return cachedValues.getOrDefault(ByteBuffer.wrap(key), Optional.empty()).map(byte[]::clone);
  }

  /** As {@link dev.staffetta.store.keys.ReplicaReader#watch}. */
  synchronized CounterWatch watch(byte[] group) {
    CounterWatch next = new CounterWatch();
    Optional.ofNullable(watches.put(ByteBuffer.wrap(group.clone()), next))
        .ifPresent(previous -> previous.handOver(next));
    return next;
  }

  /**
   * Runs a LevelDB write. The changed keys are evicted while it runs, so that no reader sees a
   * cached value older than one it has already read from LevelDB.
   *
   * @param changes the counters that the write changes; an empty value means deleted
   */
  void write(Map<ByteBuffer, Optional<byte[]>> changes, Runnable levelDbWrite) {
    synchronized (this) {
      writeSequence++;
      changes.keySet().forEach(cachedValues::remove);
    }
    boolean isWritten = false;
    try {
      levelDbWrite.run();
      isWritten = true;
    } finally {
      synchronized (this) {
        writeSequence++;
        if (isWritten) {
          cachedValues.putAll(changes);
        }
        for (ByteBuffer key : changes.keySet()) {
          Optional.ofNullable(watches.get(CounterWatch.groupOf(key)))
              .ifPresent(watch -> watch.record(key));
        }
      }
    }
  }
}
