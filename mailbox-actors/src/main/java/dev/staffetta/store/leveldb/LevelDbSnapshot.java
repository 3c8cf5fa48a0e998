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
 * The pairs of a LevelDB as they were at one moment. The database stays open until this is closed.
 * For one thread at a time.
 */
public final class LevelDbSnapshot implements ReplicaReader, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LevelDbSnapshot.class);

  private final LevelDbStore level;
  private final Snapshot snapshot;
  private final CloseGuard gate;
  private boolean isClosed;

  /** The caller has entered the guard. */
  LevelDbSnapshot(LevelDbStore level, Snapshot snapshot, CloseGuard gate) {
    this.level = level;
    this.snapshot = snapshot;
    this.gate = gate;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return level.get(key, options());
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    return level.scan(range, options());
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
      gate.leave();
    }
  }
}
