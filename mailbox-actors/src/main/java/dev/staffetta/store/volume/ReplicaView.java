package dev.staffetta.store.volume;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.leveldb.LevelDbSnapshot;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A replica's data at one moment. While it is open, the volumes that it refers to are kept and the
 * replica cannot close. For one thread at a time.
 */
public final class ReplicaView implements AutoCloseable {
  private final VolumeReaper.Pin pin;
  private final LevelDbSnapshot snapshot;
  private final ChunkReader reader;
  private Optional<KeyShare> filter = Optional.empty();

  ReplicaView(LevelDbStore level, VolumeReaper reaper, ChunkReader reader) {
    this.reader = reader;
    this.pin = reaper.pin();
    try {
      this.snapshot = level.snapshot();
    } catch (RuntimeException | Error e) {
      pin.close();
      throw e;
    }
  }

  /** The last entry applied; empty: none yet. */
  public Optional<TermIndex> applied() {
    return LevelDbStore.applied(snapshot);
  }

  /** See {@link ReplicaStore#epoch}. */
  public int epoch() {
    return KeyShare.of(snapshot).map(KeyShare::epoch).orElse(0);
  }

  /** Hides the keys that a split gave to another partition, and returns this view. */
  public ReplicaView withoutForeignKeys() {
    filter = KeyShare.of(snapshot);
    return this;
  }

  /** The value of a key that is not a chunk's. */
  public Optional<byte[]> metadata(byte[] key) {
    return snapshot
        .get(key)
        .filter(value -> filter.stream().noneMatch(share -> share.isForeign(key)));
  }

  private KeyValueScan filtered(KeyValueScan scan) {
    return filter.map(share -> share.filter(scan)).orElse(scan);
  }

  /** The pairs of a range; to be closed before the view. */
  public KeyValueScan scan(KeyRange range) {
    return scan(range, () -> {});
  }

  KeyValueScan scan(KeyRange range, Runnable onClose) {
    return filtered(new ReplicaScan(snapshot, range, value -> value, reader::value, onClose));
  }

  /** As {@link #scan}, with a {@link ChunkChecksum} in place of each chunk. It reads no volume. */
  public KeyValueScan scanChecksums(KeyRange range) {
    return filtered(
        new ReplicaScan(
            snapshot,
            range,
            value -> ChunkChecksum.of(value).toBytes(),
            pointer -> pointer.chunk().checksum().toBytes(),
            () -> {}));
  }

  /** A chunk for another replica; empty if it is not here in that version, or is damaged. */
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
