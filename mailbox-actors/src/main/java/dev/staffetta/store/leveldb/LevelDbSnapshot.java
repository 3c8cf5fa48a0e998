package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.io.IOException;
import java.util.Optional;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A point-in-time view of a LevelDB. The database stays open until the snapshot is closed. Not
 * thread-safe.
 */
public final class LevelDbSnapshot implements ReplicaReader, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LevelDbSnapshot.class);

  private final LevelDbStore levelDb;
  private final Snapshot snapshot;
  private final CloseGuard closeGuard;
  private boolean isClosed;

  /** The caller must have entered the close guard. */
  LevelDbSnapshot(LevelDbStore levelDb, Snapshot snapshot, CloseGuard closeGuard) {
    this.levelDb = levelDb;
    this.snapshot = snapshot;
    this.closeGuard = closeGuard;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return levelDb.get(key, options());
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    return levelDb.scan(range, options());
  }

  private ReadOptions options() {
    if (isClosed) {
      throw new ClosedReplicaException("the snapshot is closed");
    }
    return new ReadOptions().snapshot(snapshot);
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      snapshot.close();
    } catch (IOException e) {
      log.warn("Cannot release a snapshot", e);
    } finally {
      closeGuard.leave();
    }
  }
}
