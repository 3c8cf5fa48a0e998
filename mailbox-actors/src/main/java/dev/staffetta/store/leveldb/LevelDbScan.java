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
  private final byte[] end;
  private final CloseGuard gate;
  private final UnaryOperator<RuntimeException> judge;
  private Map.Entry<byte[], byte[]> next;
  private boolean closed;

  /**
   * Begins at the iterator's position.
   *
   * @param judge says what a failure is
   */
  <I extends Iterator<Map.Entry<byte[], byte[]>> & Closeable> LevelDbScan(
      I iterator, KeyRange range, CloseGuard gate, UnaryOperator<RuntimeException> judge) {
    this.judge = judge;
    this.iterator = iterator;
    this.resource = iterator;
    this.end = range.to();
    this.gate = gate;
  }

  /** Begins at the first key of the range; closes the iterator and leaves the guard if it fails. */
  static LevelDbScan seeking(
      DBIterator iterator, KeyRange range, CloseGuard gate, UnaryOperator<RuntimeException> judge) {
    LevelDbScan scan = new LevelDbScan(iterator, range, gate, judge);
    try {
      iterator.seek(range.from());
    } catch (RuntimeException e) {
      scan.close();
      throw judge.apply(e);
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
      if (next == null && iterator.hasNext()) {
        next = iterator.next();
      }
    } catch (RuntimeException e) {
      throw judge.apply(e);
    }
    return next != null && Arrays.compareUnsigned(next.getKey(), end) < 0;
  }

  @Override
  public Pair next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Pair pair = new Pair(next.getKey(), next.getValue());
    next = null;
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
      gate.leave();
    }
  }
}
