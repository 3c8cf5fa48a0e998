package dev.staffetta.store.volume;

import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.proto.SnapshotPair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the pointers and volume statistics of a LevelDB that will replace a replica's current one
 * and take over its volumes. Until the handover is closed, none of the volumes is deleted. Not
 * thread-safe.
 */
public final class VolumeHandover implements AutoCloseable {
  private final VolumeSet volumeSet;
  private final VolumeReaper.Pin pin;
  private final Map<Integer, VolumeStats> statsByVolume = new HashMap<>();

  public VolumeHandover(ReplicaStore present) {
    this.volumeSet = present.parts();
    this.pin = volumeSet.reaper().pin();
  }

  /**
   * The pairs by which the new LevelDB refers to chunks that the replica has in its volumes.
   *
   * @param chunks in key order
   */
  public List<SnapshotPair> pointersTo(List<ChunkVersion> chunks) throws IOException {
    Map<ChunkVersion, ChunkPointer> present = volumeSet.index().pointers(chunks);
    List<SnapshotPair> pairs = new ArrayList<>();
    for (ChunkVersion chunk : chunks) {
      ChunkPointer pointer = present.get(chunk);
      if (pointer == null) {
        throw new IOException(chunk + " is not here: this replica is ahead of the snapshot");
      }
      pairs.add(pair(LocalKeys.pointer(chunk.key()), pointer.toBytes()));
      pairs.add(pair(LocalKeys.location(pointer), pointer.toBytesWithKey()));
      statsByVolume.put(
          pointer.volume(),
          statsByVolume.getOrDefault(pointer.volume(), VolumeStats.NEW).plus(pointer));
    }
    return pairs;
  }

  /** Makes the volumes durable, and returns the remaining pairs of the new LevelDB. */
  public List<SnapshotPair> finish() throws IOException {
    volumeSet.writer().sync();
    List<SnapshotPair> pairs = new ArrayList<>();
    statsByVolume.forEach(
        (volume, counted) ->
            pairs.add(pair(LocalKeys.stats(volume), stats(volume, counted).toBytes())));
    pairs.add(pair(LocalKeys.migrated(), new byte[0]));
    volumeSet
        .level()
        .get(LocalKeys.scrubState())
        .ifPresent(state -> pairs.add(pair(LocalKeys.scrubState(), state)));
    return pairs;
  }

  private VolumeStats stats(int volume, VolumeStats counted) {
    VolumeStats before = volumeSet.index().volumes().getOrDefault(volume, VolumeStats.NEW);
    return new VolumeStats(
            Math.max(counted.size(), volumeSet.files().size(volume)),
            counted.liveBytes(),
            before.deadSinceMillis(),
            before.verifiedRound(),
            Math.max(counted.damagedChunks(), before.damagedChunks()),
            before.isOpen())
        .datedAt(volumeSet.options().clock().millis());
  }

  private static SnapshotPair pair(byte[] key, byte[] value) {
    return SnapshotPair.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key))
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .build();
  }

  /** Abandons the handover. After the new LevelDB is committed, this must not be called. */
  @Override
  public void close() {
    pin.close();
  }
}
