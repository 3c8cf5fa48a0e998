package dev.staffetta.store.leveldb;

import com.google.common.cache.CacheBuilder;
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
  /** Of a partition: some 400 KB. */
  static final int MAX_ENTRIES = 2048;

  /** Evicts the least recently used entry first. An empty value means the key is absent. */
  private final Map<ByteBuffer, Optional<byte[]>> known =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(MAX_ENTRIES)
          .<ByteBuffer, Optional<byte[]>>build()
          .asMap();

  /** Odd while LevelDB is written to. */
  private long writes;

  /** The value of a key; LevelDB is asked where it is not known. */
  Optional<byte[]> get(byte[] key, Supplier<Optional<byte[]>> level) {
    long before;
    synchronized (this) {
      Optional<byte[]> value = known.get(ByteBuffer.wrap(key));
      if (value != null) {
        return value.map(byte[]::clone);
      }
      before = writes;
    }
    Optional<byte[]> read = level.get();
    synchronized (this) {
      // What was read while somebody wrote may be old already.
      if (writes == before && writes % 2 == 0) {
        known.put(ByteBuffer.wrap(key.clone()), read.map(byte[]::clone));
      }
    }
    return read;
  }

  /**
   * Has LevelDB written to. Meanwhile it alone knows these pairs, so nobody sees one that is older
   * than another that he has read there.
   *
   * @param changes of such pairs by that write; empty: deleted
   */
  void write(Map<ByteBuffer, Optional<byte[]>> changes, Runnable level) {
    synchronized (this) {
      writes++;
      changes.keySet().forEach(known::remove);
    }
    boolean isWritten = false;
    try {
      level.run();
      isWritten = true;
    } finally {
      synchronized (this) {
        writes++;
        if (isWritten) {
          known.putAll(changes);
        }
      }
    }
  }
}
