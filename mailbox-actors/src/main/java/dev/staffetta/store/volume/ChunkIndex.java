package dev.staffetta.store.volume;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;

/**
 * The pointers of a replica's chunks and the statistics of its volumes, which change together. Any
 * thread may read; there is one {@link Update} at a time.
 */
final class ChunkIndex {
  private final LevelDbStore level;
  private final Clock clock;
  private final RecentChunkFilter recent;
  private final NavigableMap<Integer, VolumeStats> volumes = new ConcurrentSkipListMap<>();

  /** Whether LevelDB itself may hold chunks, as earlier releases stored them. */
  private volatile boolean hasInlineChunks;

  ChunkIndex(LevelDbStore level, Clock clock) {
    this.level = level;
    this.clock = clock;
    this.recent = new RecentChunkFilter(level, clock);
    this.hasInlineChunks = level.get(LocalKeys.migrated()).isEmpty();
    try (KeyValueScan scan = level.scan(LocalKeys.stats())) {
      scan.forEachRemaining(
          pair -> volumes.put(LocalKeys.volume(pair.key()), VolumeStats.fromBytes(pair.value())));
    }
  }

  /** A live view. */
  NavigableMap<Integer, VolumeStats> volumes() {
    return Collections.unmodifiableNavigableMap(volumes);
  }

  boolean hasInlineChunks() {
    return hasInlineChunks;
  }

  /** The value of a chunk that is stored in LevelDB itself. */
  Optional<byte[]> inline(ReplicaReader from, byte[] key) {
    return hasInlineChunks ? from.get(key) : Optional.empty();
  }

  static Optional<ChunkPointer> pointer(ReplicaReader from, byte[] key) {
    return from.get(LocalKeys.pointer(key)).map(value -> ChunkPointer.fromBytes(key, value));
  }

  /** The pointers of those chunks that are here in that version; the list is in key order. */
  Map<ChunkVersion, ChunkPointer> pointers(List<ChunkVersion> chunks) {
    Map<ChunkVersion, ChunkPointer> found = new HashMap<>();
    if (chunks.isEmpty()) {
      return found;
    }
    Set<ChunkVersion> wanted = new HashSet<>(chunks);
    KeyRange range =
        new KeyRange(
            chunks.get(0).key(), KeyRange.beginningWith(chunks.get(chunks.size() - 1).key()).to());
    try (KeyValueScan scan = level.scan(LocalKeys.pointers(range))) {
      while (scan.hasNext()) {
        KeyValueScan.Pair pair = scan.next();
        ChunkPointer pointer = ChunkPointer.fromBytes(LocalKeys.chunkKey(pair.key()), pair.value());
        if (wanted.contains(pointer.chunk())) {
          found.put(pointer.chunk(), pointer);
        }
      }
    }
    return found;
  }

  /** The next live chunks of a volume from an offset on, until they have about so many bytes. */
  List<ChunkPointer> liveChunks(int volume, int fromOffset, long maxBytes) {
    List<ChunkPointer> live = new ArrayList<>();
    long bytes = 0;
    try (KeyValueScan scan = level.scan(LocalKeys.locations(volume, fromOffset))) {
      while (bytes < maxBytes && scan.hasNext()) {
        ChunkPointer pointer = ChunkPointer.fromBytesWithKey(scan.next().value());
        live.add(pointer);
        bytes += pointer.size();
      }
    }
    return live;
  }

  Update update(LevelDbBatch batch) {
    recent.refresh();
    return new Update(batch);
  }

  /** Changes that go into one batch. Each chunk is changed at most once. */
  final class Update {
    private final LevelDbBatch batch;
    private final Map<Integer, Optional<VolumeStats>> changed = new HashMap<>();
    private boolean endsMigration;

    private Update(LevelDbBatch batch) {
      this.batch = batch;
    }

    /** The pointer of a chunk before this update. */
    Optional<ChunkPointer> current(byte[] key) {
      return recent.mayHavePointer(key) ? pointer(level, key) : Optional.empty();
    }

    void put(Optional<ChunkPointer> current, ChunkPointer next) {
      byte[] key = next.chunk().key();
      release(key, current);
      batch.put(LocalKeys.pointer(key), next.toBytes());
      batch.put(LocalKeys.location(next), next.toBytesWithKey());
      change(next.volume(), stats -> stats.plus(next));
      recent.add(key);
    }

    void remove(byte[] key, Optional<ChunkPointer> current) {
      release(key, current);
      current.ifPresent(pointer -> batch.delete(LocalKeys.pointer(key)));
    }

    private void release(byte[] key, Optional<ChunkPointer> current) {
      if (current.isPresent()) {
        batch.delete(LocalKeys.location(current.get()));
        change(current.get().volume(), stats -> stats.minus(current.get()));
      } else if (hasInlineChunks) {
        batch.delete(key);
      }
    }

    /** Changes the statistics of a volume, or begins them. */
    void change(int volume, UnaryOperator<VolumeStats> change) {
      VolumeStats before =
          changed
              .getOrDefault(volume, Optional.ofNullable(volumes.get(volume)))
              .orElse(VolumeStats.NEW);
      changed.put(volume, Optional.of(change.apply(before)));
    }

    void dropVolume(int volume) {
      changed.put(volume, Optional.empty());
    }

    void markMigrated() {
      batch.put(LocalKeys.migrated(), new byte[0]);
      endsMigration = true;
    }

    /** Completes the batch, has it written, and then shows the changes. */
    void commit(BatchWrite write) throws IOException {
      changed.replaceAll((volume, stats) -> stats.map(s -> s.datedAt(clock.millis())));
      changed.forEach(
          (volume, stats) ->
              stats.ifPresentOrElse(
                  s -> batch.put(LocalKeys.stats(volume), s.toBytes()),
                  () -> batch.delete(LocalKeys.stats(volume))));
      write.write(batch);
      changed.forEach(
          (volume, stats) ->
              stats.ifPresentOrElse(s -> volumes.put(volume, s), () -> volumes.remove(volume)));
      if (endsMigration) {
        hasInlineChunks = false;
      }
    }
  }

  /** One of LevelDB's ways to write a batch. */
  interface BatchWrite {
    void write(LevelDbBatch batch) throws IOException;
  }
}
