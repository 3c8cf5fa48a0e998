package dev.staffetta.store.leveldb;

import com.google.common.base.Throwables;
import dev.staffetta.store.keys.KeyRange;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.Snapshot;

/**
 * A forward iterator of the Java port that survives compactions. The port deletes the tables that a
 * compaction has replaced even while a read still needs them; such a read is repeated, at the same
 * snapshot. A table that is really missing fails every attempt.
 */
final class JavaPortIterator implements Iterator<Map.Entry<byte[], byte[]>>, Closeable {
  private static final int MAX_ATTEMPTS = 4;

  private final DB db;
  private final ReadOptions options;
  private final Optional<Snapshot> ownSnapshot;
  private Optional<DBIterator> currentIterator = Optional.empty();
  private KeyRange remainingRange;

  JavaPortIterator(DB db, ReadOptions options, KeyRange range) {
    this.db = db;
    this.ownSnapshot =
        options.snapshot() == null ? Optional.of(db.getSnapshot()) : Optional.empty();
    this.options = ownSnapshot.map(options::snapshot).orElse(options);
    this.remainingRange = range;
  }

  /**
   * Runs a read, and retries it if one of its tables has been deleted. The native library never
   * reports that.
   */
  static <T> T retrying(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (RuntimeException e) {
        if (attempt == MAX_ATTEMPTS
            || !(Throwables.getRootCause(e) instanceof FileNotFoundException)) {
          throw e;
        }
      }
    }
  }

  @Override
  public boolean hasNext() {
    return retrying(() -> withIterator(DBIterator::hasNext));
  }

  @Override
  public Map.Entry<byte[], byte[]> next() {
    Map.Entry<byte[], byte[]> pair = retrying(() -> withIterator(DBIterator::next));
    remainingRange = remainingRange.after(pair.getKey());
    return pair;
  }

  /**
   * Runs a step on the iterator; after a failure, the next step uses a new one. The port's
   * iterators hold no resources.
   */
  private <T> T withIterator(Function<DBIterator, T> step) {
    Optional<DBIterator> previous = currentIterator;
    currentIterator = Optional.empty();
    DBIterator iterator = previous.orElseGet(() -> db.iterator(options));
    if (previous.isEmpty()) {
      iterator.seek(remainingRange.from());
    }
    T result = step.apply(iterator);
    currentIterator = Optional.of(iterator);
    return result;
  }

  @Override
  public void close() throws IOException {
    if (currentIterator.isPresent()) {
      currentIterator.get().close();
    }
    if (ownSnapshot.isPresent()) {
      ownSnapshot.get().close();
    }
  }
}
