package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.UnaryOperator;
import org.iq80.leveldb.DBIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scan of a LevelDB whose close guard the caller has entered; closing the scan leaves the guard.
 */
final class LevelDbScan implements KeyValueScan {
  private static final Logger log = LoggerFactory.getLogger(LevelDbScan.class);

  private final Iterator<Map.Entry<byte[], byte[]>> iterator;
  private final Closeable resource;
  private final byte[] upperBound;
  private final CloseGuard closeGuard;
  private final UnaryOperator<RuntimeException> translateFailure;
  private Map.Entry<byte[], byte[]> nextEntry;
  private boolean closed;

  /**
   * Begins at the iterator's position.
   *
   * @param translateFailure translates LevelDB's exceptions into the ones to throw
   */
  <I extends Iterator<Map.Entry<byte[], byte[]>> & Closeable> LevelDbScan(
      I iterator,
      KeyRange range,
      CloseGuard closeGuard,
      UnaryOperator<RuntimeException> translateFailure) {
    this.translateFailure = translateFailure;
    this.iterator = iterator;
    this.resource = iterator;
    this.upperBound = range.to();
    this.closeGuard = closeGuard;
  }

  /** Begins at the first key of the range; closes the iterator and leaves the guard if it fails. */
  static LevelDbScan seeking(
      DBIterator iterator,
      KeyRange range,
      CloseGuard closeGuard,
      UnaryOperator<RuntimeException> translateFailure) {
    LevelDbScan scan = new LevelDbScan(iterator, range, closeGuard, translateFailure);
    try {
      iterator.seek(range.from());
    } catch (RuntimeException e) {
      scan.close();
      throw translateFailure.apply(e);
    } catch (Error e) {
      scan.close();
      throw e;
    }
    return scan;
  }

  @Override
  public boolean hasNext() {
    if (closed) {
      throw new IllegalStateException("the scan is closed");
    }
    try {
      if (nextEntry == null && iterator.hasNext()) {
        nextEntry = iterator.next();
      }
    } catch (RuntimeException e) {
      throw translateFailure.apply(e);
    }
    return nextEntry != null && Arrays.compareUnsigned(nextEntry.getKey(), upperBound) < 0;
  }

  @Override
  public Pair next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Pair pair = new Pair(nextEntry.getKey(), nextEntry.getValue());
    nextEntry = null;
    return pair;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      resource.close();
    } catch (IOException e) {
      log.warn("Cannot close an iterator", e);
    } finally {
      closeGuard.leave();
    }
  }
}
