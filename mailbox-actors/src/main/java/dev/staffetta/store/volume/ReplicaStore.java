package dev.staffetta.store.volume;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The data of one replica: an ordered key-value store that keeps the chunks of contents in volumes
 * and all else in LevelDB. Thread-safe; entries are applied by one thread.
 *
 * <p>Writes are not synced, since the Raft log has them. {@link #sync} is called before the log is
 * truncated.
 */
public final class ReplicaStore implements ReplicaReader, Closeable {
  /**
   * How one is opened.
   *
   * @param volumeBytes the size at which a volume is full
   * @param usesVolumes whether chunks go to volumes, or to LevelDB as in earlier releases; once
   *     true, it stays true
   */
  public record Options(
      LevelDbStore.OpenOptions levelDb,
      long volumeBytes,
      BooleanSupplier usesVolumes,
      Clock clock) {}

  private final VolumeSet parts;
  private final LevelDbStore level;

  private volatile Optional<KeyShare> share;

  private ReplicaStore(VolumeSet parts) {
    this.parts = parts;
    this.level = parts.level();
    this.share = KeyShare.of(level);
  }

  /**
   * Opens a replica's directories, and creates what is missing.
   *
   * @param onDamage is told when LevelDB is found damaged later
   * @throws DamagedReplicaException when it is found damaged now
   */
  public static ReplicaStore open(
      Path levelDb, Path volumes, Options options, ChunkSource peers, Consumer<String> onDamage)
      throws IOException {
    return open(levelDb, new VolumeFiles(volumes), options, peers, onDamage);
  }

  static ReplicaStore open(
      Path levelDb,
      VolumeFiles files,
      Options options,
      ChunkSource peers,
      Consumer<String> onDamage)
      throws IOException {
    VolumeRecovery.run(levelDb, files);
    LevelDbStore level = LevelDbStore.open(levelDb, options.levelDb(), onDamage);
    try {
      return new ReplicaStore(VolumeSet.of(level, files, options, peers));
    } catch (IOException | RuntimeException e) {
      level.close();
      throw e;
    }
  }

  /** A damaged chunk is fetched from another replica, so this may also block on the network. */
  @Override
  public Optional<byte[]> get(byte[] key) {
    if (!StoreKeys.isChunk(key)) {
      return level.get(key);
    }
    try (VolumeReaper.Pin pin = parts.reaper().pin()) {
      // In this order, because the migration moves a chunk from the first place to the second.
      return parts
          .index()
          .inline(level, key)
          .or(() -> ChunkIndex.pointer(level, key).map(parts.reader()::value));
    }
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    if (range.intersect(KeyFamily.CHUNK.range()).isEmpty()
        && range.intersect(KeyFamily.LOCAL.range()).isEmpty()) {
      return level.scan(range);
    }
    ReplicaView view = view();
    return view.scan(range, view::close);
  }

  /** The data as it is now; must be closed. */
  public ReplicaView view() {
    return new ReplicaView(level, parts.reaper(), parts.reader());
  }

  /** The last entry applied; empty: none yet. */
  public Optional<TermIndex> applied() {
    return level.applied();
  }

  /** Starts the changes of one entry. */
  public ReplicaChanges newChanges() {
    return new ReplicaChanges(level.newChanges());
  }

  /** Applies changes atomically, and records which entry they were. */
  public void apply(TermIndex entry, ReplicaChanges changes) {
    try {
      parts.writer().apply(entry, changes.batch(), changes.chunks());
    } catch (IOException e) {
      throw new StoreException("cannot write to a volume: " + e.getMessage(), e);
    }
    if (changes.changesShare()) {
      share = KeyShare.of(level);
    }
  }

  /** Empty if no split has concerned the partition. */
  public Optional<KeyShare> share() {
    return share;
  }

  /** The number of partitions right after the last split that concerned this one; 0: none has. */
  public int epoch() {
    return share.map(KeyShare::epoch).orElse(0);
  }

  /** Whether it still has keys that a split gave to another partition. */
  public boolean isCleaningUp() {
    return share.isPresent() && level.get(StoreKeys.cleanupCursor()).isPresent();
  }

  /**
   * Makes a durable copy of the replica in new directories of the same file system, without copying
   * its messages. Only on the applying thread.
   */
  public void checkpoint(Path levelDb, Path volumes) throws IOException {
    parts.writer().checkpoint(levelDb, volumes, parts.shared());
  }

  Optional<SharedVolumes.SharedFile> sharedFile(int volume) {
    return share.isPresent() ? parts.shared().of(volume) : Optional.empty();
  }

  /** Makes all that was applied durable. */
  public void sync() throws IOException {
    parts.writer().sync();
  }

  /** About how much disk space it takes. Of a shared volume, only its own chunks count. */
  public long diskBytes() {
    return levelDbBytes()
        + parts.index().volumes().entrySet().stream()
            .mapToLong(
                volume ->
                    sharedFile(volume.getKey()).isPresent()
                        ? volume.getValue().liveBytes()
                        : volume.getValue().size())
            .sum();
  }

  /** About how many bytes LevelDB has. */
  public long levelDbBytes() {
    return level.approximateBytes(StoreKeys.all()) + level.bufferedBytes();
  }

  /** The bytes in volumes that are not garbage. */
  public long liveVolumeBytes() {
    return parts.index().volumes().values().stream().mapToLong(VolumeStats::liveBytes).sum();
  }

  /** Before this index, the replica may have had chunks that it fetched ahead of the log. */
  public long fetchedUpTo() {
    return parts.writer().fetchedUpTo();
  }

  /** What the scrubber last saved; it stays on this replica. */
  public Optional<byte[]> scrubState() {
    return level.get(LocalKeys.scrubState());
  }

  public void saveScrubState(byte[] state) {
    LevelDbBatch batch = level.newChanges();
    batch.put(LocalKeys.scrubState(), state);
    level.write(batch);
  }

  /** Whether new chunks go to volumes. */
  public boolean usesVolumes() {
    return parts.options().usesVolumes().getAsBoolean();
  }

  /** The LevelDB within, for its owner to track; it has pointers in place of chunks. */
  public LevelDbStore level() {
    return level;
  }

  VolumeSet parts() {
    return parts;
  }

  /** See {@link LevelDbStore#close}. */
  @Override
  public void close() throws IOException {
    try (VolumeFiles files = parts.files();
        ChunkWriter writer = parts.writer()) {
      level.close();
    }
  }
}
