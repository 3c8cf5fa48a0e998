package dev.staffetta.store.volume;

import com.google.common.collect.Sets;
import dev.staffetta.store.leveldb.LevelDbStore;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The parts that make up a replica's storage, for the classes of this package that work on it.
 *
 * @param orphans files that LevelDB did not know at startup: left by a crash or by the replica that
 *     this one replaces
 */
record VolumeSet(
    LevelDbStore level,
    VolumeFiles files,
    ChunkIndex index,
    ChunkWriter writer,
    ChunkReader reader,
    VolumeReaper reaper,
    SharedVolumes shared,
    NavigableSet<Integer> orphans,
    ReplicaStore.Options options) {
  /** The number of bytes that background work reads, writes and fsyncs at a time. */
  static final int BATCH_BYTES = 4 << 20;

  static VolumeSet of(
      LevelDbStore level, VolumeFiles files, ReplicaStore.Options options, ChunkSource peers)
      throws IOException {
    NavigableSet<Integer> onDisk = files.list();
    ChunkIndex index = new ChunkIndex(level, options.clock());
    ChunkWriter writer = new ChunkWriter(level, files, index, options, onDisk);
    return new VolumeSet(
        level,
        files,
        index,
        writer,
        new ChunkReader(level, files, writer, peers),
        new VolumeReaper(files),
        new SharedVolumes(files),
        new ConcurrentSkipListSet<>(Sets.difference(onDisk, index.volumes().keySet())),
        options);
  }
}
