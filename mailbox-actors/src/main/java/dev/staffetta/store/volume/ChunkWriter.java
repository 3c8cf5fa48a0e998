package dev.staffetta.store.volume;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes all changes to a replica's volumes and pointers. Thread-safe.
 *
 * <p>Applied chunks go to one volume. Compacted, migrated, repaired and fetched chunks go to
 * another, so that their fsyncs do not hold up the state machine. The background lock is taken
 * before the write lock.
 */
final class ChunkWriter implements Closeable {
  private static final Logger log = LoggerFactory.getLogger(ChunkWriter.class);

  private final LevelDbStore level;
  private final VolumeFiles files;
  private final ChunkIndex index;
  private final ReplicaStore.Options options;
  private final AtomicInteger lastVolume;

  /** Volumes that LevelDB refers to, but whose files were missing at startup. */
  private final Set<Integer> missing;

  /** Guards index updates and appends to {@link #applied}. */
  private final Object writeLock = new Object();

  private final VolumeAppender applied;
  private final Object backgroundLock = new Object();
  private VolumeAppender background;

  /** Closes the volumes that were open when the process ended. */
  ChunkWriter(
      LevelDbStore level,
      VolumeFiles files,
      ChunkIndex index,
      ReplicaStore.Options options,
      NavigableSet<Integer> onDisk)
      throws IOException {
    this.level = level;
    this.files = files;
    this.index = index;
    this.options = options;
    this.applied = new VolumeAppender(files);
    this.background = new VolumeAppender(files);
    this.missing = Set.copyOf(Sets.difference(index.volumes().keySet(), onDisk));
    this.lastVolume =
        new AtomicInteger(
            Sets.union(index.volumes().keySet(), onDisk).stream().max(Integer::compare).orElse(0));
    level.beforeSync(applied::force);
    for (Map.Entry<Integer, VolumeStats> volume : index.volumes().entrySet()) {
      if (volume.getValue().isOpen()) {
        sealAtFileSize(volume.getKey());
      }
    }
    if (level.applied().isEmpty() && options.usesVolumes().getAsBoolean()) {
      write(ChunkIndex.Update::markMigrated);
    }
  }

  /** What follows the last recorded chunk counts as garbage. */
  private void sealAtFileSize(int volume) throws IOException {
    changeStats(volume, stats -> stats.withSize(files.size(volume)).sealed());
  }

  Set<Integer> missingVolumes() {
    return missing;
  }

  /** Whether nothing is known to be wrong with the record. */
  boolean isUsable(ChunkPointer pointer) {
    return !pointer.isPlaceholder() && !missing.contains(pointer.volume());
  }

  /** Applies a log entry: its chunks (empty: deleted), and the other changes in the batch. */
  void apply(TermIndex entry, LevelDbBatch batch, Map<byte[], Optional<ChunkValue>> chunks)
      throws IOException {
    synchronized (writeLock) {
      level.requireOpen();
      if (chunks.isEmpty() || !options.usesVolumes().getAsBoolean()) {
        chunks.forEach(
            (key, value) ->
                value.ifPresentOrElse(
                    chunk -> batch.put(key, chunk.plain()), () -> batch.delete(key)));
        level.apply(entry, batch);
        return;
      }
      ChunkIndex.Update update = index.update(batch);
      boolean hasAppended = false;
      for (Map.Entry<byte[], Optional<ChunkValue>> chunk : chunks.entrySet()) {
        byte[] key = chunk.getKey();
        Optional<ChunkPointer> current = update.current(key);
        if (chunk.getValue().isEmpty()) {
          update.remove(key, current);
        } else if (!hasValue(current, chunk.getValue().get())) {
          if (!hasAppended) {
            rollIfFull(applied).ifPresent(full -> update.change(full, VolumeStats::sealed));
            hasAppended = true;
          }
          update.put(current, applied.append(chunk.getValue().get().record(key)));
        }
      }
      batch.put(LocalKeys.tail(), applied.tail().toBytes());
      update.commit(changes -> level.apply(entry, changes));
    }
  }

  /** A small message is written once for each of its recipients. */
  private boolean hasValue(Optional<ChunkPointer> current, ChunkValue value) {
    return current
        .filter(pointer -> isUsable(pointer) && pointer.chunk().checksum().equals(value.checksum()))
        .isPresent();
  }

  /** Returns the volume that was finished. */
  private OptionalInt rollIfFull(VolumeAppender appender) throws IOException {
    OptionalInt current = appender.volume();
    if (current.isPresent() && appender.tail().end() < options.volumeBytes()) {
      return OptionalInt.empty();
    }
    appender.begin(lastVolume.incrementAndGet());
    return current;
  }

  /** Makes all changes so far durable. */
  void sync() throws IOException {
    // Most of the waiting is done here, while entries are still being applied.
    applied.force();
    synchronized (writeLock) {
      sync(level.newChanges());
    }
  }

  private void sync(LevelDbBatch batch) throws IOException {
    applied.force();
    // From now on, recovery cannot take back anything before this write.
    batch.put(LocalKeys.tail(), applied.tail().toBytes());
    level.sync(batch);
  }

  /** Makes a durable copy of LevelDB and links the volumes that it refers to. */
  void checkpoint(Path levelDb, Path volumes, SharedVolumes shared) throws IOException {
    synchronized (backgroundLock) {
      synchronized (writeLock) {
        // A shared file does not change any more.
        for (OptionalInt open : List.of(applied.volume(), background.volume())) {
          if (open.isPresent()) {
            seal(open.getAsInt());
          }
        }
        sync(level.newChanges());
        level.checkpoint(levelDb);
        shared.linkInto(volumes, index.volumes().keySet());
      }
    }
  }

  /** Stores new copies of chunks. One that was deleted or changed meanwhile is left as it is. */
  void rewrite(List<ChunkRecord> records) throws IOException {
    synchronized (backgroundLock) {
      point(appendDurably(records), Optional.empty());
    }
  }

  /**
   * Stores chunks that another replica has at a log index. They are ignored if this replica has
   * passed that index, since it may have deleted them.
   */
  void addFetched(List<ChunkRecord> records, SourceIndexes source) throws IOException {
    synchronized (backgroundLock) {
      point(appendDurably(records), Optional.of(source));
    }
  }

  /** As {@link #addFetched}, for records that are already durable in a volume. */
  void addSalvaged(List<ChunkPointer> pointers, SourceIndexes source) throws IOException {
    point(pointers, Optional.of(source));
  }

  private List<ChunkPointer> appendDurably(List<ChunkRecord> records) throws IOException {
    level.requireOpen();
    List<ChunkPointer> pointers = new ArrayList<>();
    if (records.isEmpty()) {
      return pointers;
    }
    try {
      OptionalInt full = rollIfFull(background);
      if (full.isPresent()) {
        changeStats(full.getAsInt(), VolumeStats::sealed);
      }
      if (background.tail().end() == 0) {
        // Recorded now, so that the file is deleted even if nothing ever points into it.
        write(update -> update.change(background.tail().volume(), stats -> stats));
      }
      for (ChunkRecord record : records) {
        pointers.add(background.append(record));
      }
      background.force();
      return pointers;
    } catch (IOException e) {
      abandonBackgroundVolume();
      throw e;
    }
  }

  private void abandonBackgroundVolume() throws IOException {
    VolumeAppender failed = background;
    background = new VolumeAppender(files);
    int volume = failed.tail().volume();
    failed.close();
    sealAtFileSize(volume);
  }

  private void point(List<ChunkPointer> pointers, Optional<SourceIndexes> source)
      throws IOException {
    synchronized (writeLock) {
      boolean isOutdated =
          source.isPresent()
              && level.applied().filter(at -> at.getIndex() > source.get().oldest()).isPresent();
      LevelDbBatch batch = level.newChanges();
      ChunkIndex.Update update = index.update(batch);
      Set<ByteBuffer> done = new HashSet<>();
      for (ChunkPointer next : Lists.reverse(pointers)) {
        byte[] key = next.chunk().key();
        update.change(next.volume(), stats -> stats.withSize((long) next.offset() + next.size()));
        Optional<ChunkPointer> current = update.current(key);
        boolean isWanted = source.isPresent() ? !isOutdated : isCurrent(next.chunk(), current);
        if (isWanted && done.add(ByteBuffer.wrap(key))) {
          update.put(current, next);
        }
      }
      if (source.isPresent() && source.get().newest() > fetchedUpTo()) {
        batch.put(LocalKeys.fetchedUpTo(), Longs.toByteArray(source.get().newest()));
      }
      update.commit(level::write);
    }
  }

  private boolean isCurrent(ChunkVersion chunk, Optional<ChunkPointer> current) {
    return current
        .map(pointer -> pointer.chunk().checksum())
        .or(() -> index.inline(level, chunk.key()).map(ChunkChecksum::of))
        .equals(Optional.of(chunk.checksum()));
  }

  /** Until this index is applied, the replica may have chunks that the others did not have yet. */
  long fetchedUpTo() {
    return level.get(LocalKeys.fetchedUpTo()).map(Longs::fromByteArray).orElse(-1L);
  }

  /** Ensures that nothing more is appended to a volume. */
  void seal(int volume) throws IOException {
    synchronized (backgroundLock) {
      if (background.volume().equals(OptionalInt.of(volume))) {
        background.finish();
      }
      synchronized (writeLock) {
        if (applied.volume().equals(OptionalInt.of(volume))) {
          applied.finish();
        }
        changeStats(volume, VolumeStats::sealed);
      }
    }
  }

  /** Durably drops a sealed volume from the index, unless it has live chunks. */
  boolean drop(int volume) throws IOException {
    applied.force();
    synchronized (writeLock) {
      if (!index.liveChunks(volume, 0, 1).isEmpty()) {
        return false;
      }
      ChunkIndex.Update update = index.update(level.newChanges());
      update.dropVolume(volume);
      update.commit(this::sync);
      return true;
    }
  }

  /** Changes the statistics of a volume, if it still exists. */
  void changeStats(int volume, UnaryOperator<VolumeStats> change) throws IOException {
    write(
        update -> {
          if (index.volumes().containsKey(volume)) {
            update.change(volume, change);
          }
        });
  }

  /** Makes an index update that is ordered with those of applied entries. */
  void write(Consumer<ChunkIndex.Update> changes) throws IOException {
    synchronized (writeLock) {
      ChunkIndex.Update update = index.update(level.newChanges());
      changes.accept(update);
      update.commit(level::write);
    }
  }

  /** After LevelDB was closed, which keeps further appends out. */
  @Override
  public void close() {
    synchronized (backgroundLock) {
      synchronized (writeLock) {
        try (VolumeAppender first = applied;
            VolumeAppender second = background) {
          log.debug("Closing volumes {} and {}", first.volume(), second.volume());
        } catch (IOException e) {
          log.warn("Cannot close a volume", e);
        }
      }
    }
  }
}
