package dev.staffetta.store.volume;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.leveldb.LevelDbSnapshot;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A point-in-time view of a replica's data. While it is open, the volumes that it refers to are
 * kept and the replica cannot close. Not thread-safe.
 */
public final class ReplicaView implements AutoCloseable {
  private final VolumeReaper.Pin pin;
  private final LevelDbSnapshot snapshot;
  private final ChunkReader reader;
  private Optional<KeyShare> keyShare = Optional.empty();

  ReplicaView(LevelDbStore levelDb, VolumeReaper reaper, ChunkReader reader) {
    this.reader = reader;
    this.pin = reaper.pin();
    try {
      this.snapshot = levelDb.snapshot();
    } catch (RuntimeException | Error e) {
      pin.close();
      throw e;
    }
  }

  /** The last applied log entry; empty if there is none yet. */
  public Optional<TermIndex> applied() {
    return LevelDbStore.applied(snapshot);
  }

  /** See {@link ReplicaStore#epoch}. */
  public int epoch() {
    return KeyShare.of(snapshot).map(KeyShare::epoch).orElse(0);
  }

  /** Hides the keys that a split moved to another partition, and returns this view. */
  public ReplicaView withoutForeignKeys() {
    keyShare = KeyShare.of(snapshot);
    return this;
  }

  /** The value of a key that is not a chunk's. */
  public Optional<byte[]> metadata(byte[] key) {
    return snapshot.get(key).filter(value -> !isHidden(key));
  }

  /** Whether {@link #withoutForeignKeys} hides a key. */
  public boolean isHidden(byte[] key) {
    return keyShare.isPresent() && keyShare.get().isForeign(key);
  }

  /** This view as a reader of keys that are not chunks'. */
  public ReplicaReader metadataReader() {
    return new ReplicaReader() {
      @Override
      public Optional<byte[]> get(byte[] key) {
        return metadata(key);
      }

      @Override
      public KeyValueScan scan(KeyRange range) {
        return filtered(snapshot.scan(range));
      }
    };
  }

  private KeyValueScan filtered(KeyValueScan scan) {
    return keyShare.map(share -> share.filter(scan)).orElse(scan);
  }

  /** Scans a range; close the scan before the view. */
  public KeyValueScan scan(KeyRange range) {
    return scan(range, () -> {});
  }

  KeyValueScan scan(KeyRange range, Runnable onClose) {
    return filtered(new ReplicaScan(snapshot, range, value -> value, reader::value, onClose));
  }

  /**
   * For a caller that limits its work: one step of {@link #scan} can skip millions of hidden keys.
   */
  public KeyValueScan scanWithHiddenKeys(KeyRange range) {
    return new ReplicaScan(snapshot, range, value -> value, reader::value, () -> {});
  }

  /** Like {@link #scan}, with a {@link ChunkChecksum} in place of each chunk. Reads no volume. */
  public KeyValueScan scanChecksums(KeyRange range) {
    return filtered(
        new ReplicaScan(
            snapshot,
            range,
            value -> ChunkChecksum.of(value).toBytes(),
            pointer -> pointer.chunk().checksum().toBytes(),
            () -> {}));
  }

  /** Reads a chunk for another replica; empty if this version is not stored here, or is damaged. */
  public Optional<ChunkRecord> record(ChunkVersion chunk) {
    byte[] key = chunk.key();
    Optional<ChunkPointer> pointer = ChunkIndex.pointer(snapshot, key);
    return (pointer.isPresent()
            ? reader.record(pointer.get())
            : snapshot.get(key).map(value -> ChunkRecord.of(key, value)))
        .filter(record -> record.version().equals(chunk));
  }

  @Override
  public void close() {
    snapshot.close();
    pin.close();
  }
}
