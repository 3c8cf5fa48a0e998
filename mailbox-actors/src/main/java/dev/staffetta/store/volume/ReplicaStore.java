package dev.staffetta.store.volume;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.encryption.MissingKeyException;
import dev.staffetta.store.keys.CounterWatch;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteFence;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.leveldb.ValueKeys;
import dev.staffetta.store.proto.CompressedValue;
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
   * The options for opening a replica's store.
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

  private final VolumeSet volumeSet;
  private final LevelDbStore levelDatabase;

  private volatile Optional<KeyShare> share;
  private volatile WriteFence fence;

  private ReplicaStore(VolumeSet volumeSet) {
    this.volumeSet = volumeSet;
    this.levelDatabase = volumeSet.level();
    this.share = KeyShare.of(levelDatabase);
    this.fence = WriteFence.of(levelDatabase);
  }

  /**
   * Opens a replica's directories, and creates what is missing.
   *
   * @param onDamage called if LevelDB is found damaged later
   * @throws DamagedReplicaException if it is found damaged while opening
   * @throws MissingKeyException if a key of its data is missing; no file has changed then
   */
  public static ReplicaStore open(
      Path levelDb, Path volumes, Options options, ChunkSource peers, Consumer<String> onDamage)
      throws IOException {
    return open(
        levelDb, new VolumeFiles(volumes, options.levelDb().keyRing()), options, peers, onDamage);
  }

  static ReplicaStore open(
      Path levelDb,
      VolumeFiles files,
      Options options,
      ChunkSource peers,
      Consumer<String> onDamage)
      throws IOException {
    ValueKeys.require(levelDb, options.levelDb().keyRing());
    VolumeRecovery.run(levelDb, files);
    LevelDbStore levelDatabase = LevelDbStore.open(levelDb, options.levelDb(), onDamage);
    try {
      return new ReplicaStore(VolumeSet.of(levelDatabase, files, options, peers));
    } catch (IOException | RuntimeException e) {
      levelDatabase.close();
      throw e;
    }
  }

  /** A damaged chunk is fetched from another replica, so this may also block on the network. */
  @Override
  public Optional<byte[]> get(byte[] key) {
    if (!StoreKeys.isChunk(key)) {
      return levelDatabase.get(key);
    }
    try (VolumeReaper.Pin pin = volumeSet.reaper().pin()) {
      // Read in this order, because the migration moves a chunk from LevelDB to a volume.
      return volumeSet
          .index()
          .inline(levelDatabase, key)
          .or(() -> ChunkIndex.pointer(levelDatabase, key).map(volumeSet.reader()::value));
    }
  }

  /** Reads a chunk in its compressed form; empty if it is missing or damaged on this replica. */
  public Optional<CompressedValue> storedChunk(byte[] key) {
    try (VolumeReaper.Pin pin = volumeSet.reaper().pin()) {
      return volumeSet
          .index()
          .inline(levelDatabase, key)
          .map(value -> ChunkRecord.of(key, value))
          .or(
              () ->
                  ChunkIndex.pointer(levelDatabase, key)
                      .flatMap(volumeSet.reader()::record)
                      .filter(record -> record.value().isPresent()))
          .flatMap(ChunkRecord::compressedValue);
    }
  }

  @Override
  public CounterWatch watch(byte[] group) {
    return levelDatabase.watch(group);
  }

  @Override
  public Optional<byte[]> cached(byte[] key) {
    return levelDatabase.cached(key);
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    if (range.intersect(KeyFamily.CHUNK.range()).isEmpty()
        && range.intersect(KeyFamily.LOCAL.range()).isEmpty()) {
      return levelDatabase.scan(range);
    }
    ReplicaView view = view();
    return view.scan(range, view::close);
  }

  /** Returns a point-in-time view of the data, which must be closed. */
  public ReplicaView view() {
    return new ReplicaView(levelDatabase, volumeSet.reaper(), volumeSet.reader());
  }

  /** The last applied log entry; empty if there is none yet. */
  public Optional<TermIndex> applied() {
    return levelDatabase.applied();
  }

  /** Starts the changes of one log entry. */
  public ReplicaChanges newChanges() {
    return new ReplicaChanges(levelDatabase.newChanges());
  }

  /** Applies changes atomically, and records which entry they were. */
  public void apply(TermIndex entry, ReplicaChanges changes) {
    try {
      volumeSet.writer().apply(entry, changes.batch(), changes.chunks());
    } catch (IOException e) {
      throw new StoreException("cannot write to a volume: " + e.getMessage(), e);
    }
    if (changes.changesShare()) {
      share = KeyShare.of(levelDatabase);
    }
    changes.fence().ifPresent(changed -> fence = changed);
  }

  /** The partition's write fence. Does not block. */
  public WriteFence fence() {
    return fence;
  }

  /** The partition's key share; empty if it has not been part of a split. */
  public Optional<KeyShare> share() {
    return share;
  }

  /**
   * The number of partitions right after the last split that involved this one; 0 if there was
   * none.
   */
  public int epoch() {
    return share.map(KeyShare::epoch).orElse(0);
  }

  /** Whether the replica still has keys that a split moved to another partition. */
  public boolean isCleaningUp() {
    return share.isPresent() && levelDatabase.get(StoreKeys.cleanupCursor()).isPresent();
  }

  /**
   * Makes a durable copy of the replica in new directories of the same file system, without copying
   * its messages. Only on the applying thread.
   */
  public void checkpoint(Path levelDb, Path volumes) throws IOException {
    volumeSet.writer().checkpoint(levelDb, volumes, volumeSet.shared());
  }

  Optional<SharedVolumes.SharedFile> sharedFile(int volume) {
    return share.isPresent() ? volumeSet.shared().of(volume) : Optional.empty();
  }

  /** Makes all applied entries durable. */
  public void sync() throws IOException {
    volumeSet.writer().sync();
  }

  /** The replica's approximate disk usage. Of a shared volume, only this replica's chunks count. */
  public long diskBytes() {
    return levelDbBytes()
        + volumeSet.index().volumes().entrySet().stream()
            .mapToLong(
                volume ->
                    sharedFile(volume.getKey()).isPresent()
                        ? volume.getValue().liveBytes()
                        : volume.getValue().size())
            .sum();
  }

  /** The approximate size of the LevelDB. */
  public long levelDbBytes() {
    return levelDatabase.approximateBytes(StoreKeys.all()) + levelDatabase.bufferedBytes();
  }

  /** The bytes in volumes that are not garbage. */
  public long liveVolumeBytes() {
    return volumeSet.index().volumes().values().stream().mapToLong(VolumeStats::liveBytes).sum();
  }

  /** Before this index, the replica may have had chunks that it fetched ahead of the log. */
  public long fetchedUpTo() {
    return volumeSet.writer().fetchedUpTo();
  }

  /** The state that the scrubber last saved; it is local to this replica. */
  public Optional<byte[]> scrubState() {
    return levelDatabase.get(LocalKeys.scrubState());
  }

  public void saveScrubState(byte[] state) {
    LevelDbBatch batch = levelDatabase.newChanges();
    batch.put(LocalKeys.scrubState(), state);
    levelDatabase.write(batch);
  }

  /** The progress of erasure; it is local to this replica. */
  public Optional<byte[]> erasureState() {
    return levelDatabase.get(LocalKeys.erasureState());
  }

  /** Syncs, because the progress is then reported as a fact. */
  public void saveErasureState(byte[] state) throws IOException {
    LevelDbBatch batch = levelDatabase.newChanges();
    batch.put(LocalKeys.erasureState(), state);
    levelDatabase.sync(batch);
  }

  /** See {@link StoreKeys#comparisonDue}. */
  public boolean isComparisonDue() {
    return levelDatabase.get(StoreKeys.comparisonDue()).isPresent();
  }

  public void markComparisonDue() {
    LevelDbBatch batch = levelDatabase.newChanges();
    batch.put(StoreKeys.comparisonDue(), new byte[0]);
    levelDatabase.write(batch);
  }

  public void markCompared() {
    LevelDbBatch batch = levelDatabase.newChanges();
    batch.delete(StoreKeys.comparisonDue());
    levelDatabase.write(batch);
  }

  /** Whether new chunks go to volumes. */
  public boolean usesVolumes() {
    return volumeSet.options().usesVolumes().getAsBoolean();
  }

  /** The underlying LevelDB, for its owner to track; it has pointers in place of chunks. */
  public LevelDbStore level() {
    return levelDatabase;
  }

  VolumeSet parts() {
    return volumeSet;
  }

  /** See {@link LevelDbStore#close}. */
  @Override
  public void close() throws IOException {
    try (VolumeFiles files = volumeSet.files();
        ChunkWriter writer = volumeSet.writer()) {
      levelDatabase.close();
    }
  }
}
