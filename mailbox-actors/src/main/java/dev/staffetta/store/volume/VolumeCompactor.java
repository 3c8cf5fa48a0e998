package dev.staffetta.store.volume;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Frees the space of deleted chunks: copies the live chunks of a volume to another, and deletes it.
 * Each replica does this by itself. Used by one thread.
 *
 * <p>A volume is compacted when enough of it is garbage, when its garbage has reached the deadline
 * for erasure, or to merge the small volumes that restarts leave.
 */
public final class VolumeCompactor {
  /** A volume is small if it is below the full size divided by this. */
  private static final int SMALL_VOLUME_DIVISOR = 16;

  private static final int MAX_SMALL_VOLUMES = 8;

  private final ReplicaStore store;
  private final VolumeSet volumeSet;
  private final StoreSettings.Volumes settings;

  public VolumeCompactor(ReplicaStore store, StoreSettings.Volumes settings) {
    this.store = store;
    this.volumeSet = store.parts();
    this.settings = settings;
  }

  /**
   * Compacts the volume that is most worth it, and deletes the files that are no longer needed.
   *
   * @param spareBytes how much may be written before any space is freed
   * @return whether there was a volume to compact
   */
  public boolean compactNext(long spareBytes, SharedVolumeUsage shared, Throttle throttle)
      throws IOException {
    if (volumeSet.level().applied().isEmpty()) {
      // The replica is being filled, perhaps from the volumes of its predecessor.
      return false;
    }
    retireOrphans();
    Optional<Integer> volume = choose(spareBytes, shared);
    if (volume.isPresent()) {
      compact(volume.get(), throttle);
    }
    volumeSet.reaper().reap();
    return volume.isPresent();
  }

  /**
   * Retires the orphaned files, but not while a volume is missing: one of them may hold its chunks.
   */
  private void retireOrphans() {
    if (volumeSet.orphans().isEmpty()
        || volumeSet.writer().missingVolumes().stream()
            .anyMatch(volumeSet.index().volumes()::containsKey)) {
      return;
    }
    for (Integer orphan = volumeSet.orphans().pollFirst();
        orphan != null;
        orphan = volumeSet.orphans().pollFirst()) {
      volumeSet.reaper().retire(orphan);
    }
  }

  private Optional<Integer> choose(long spareBytes, SharedVolumeUsage shared) {
    Map<Integer, VolumeStats> volumes = volumeSet.index().volumes();
    boolean shouldMerge =
        volumes.values().stream().filter(this::isSmallAndSealed).count() > MAX_SMALL_VOLUMES;
    long overdueMillis = volumeSet.options().clock().millis() - settings.eraseWithin().toMillis();
    return volumes.entrySet().stream()
        .filter(
            volume ->
                volume.getValue().liveBytes() == 0
                    || canCopy(volume.getKey(), volume.getValue(), spareBytes))
        .filter(
            volume ->
                isDue(
                        volume.getValue(),
                        freedBytes(volume.getKey(), volume.getValue(), shared),
                        overdueMillis)
                    || (shouldMerge && isSmallAndSealed(volume.getValue())))
        .min(
            Comparator.comparingDouble(
                volume -> volume.getValue().liveBytes() / (volume.getValue().size() + 1.0)))
        .map(Map.Entry::getKey);
  }

  /** Whether a volume's live chunks can be copied now; a damaged volume waits for the scrubber. */
  private boolean canCopy(int volume, VolumeStats stats, long spareBytes) {
    return stats.liveBytes() <= spareBytes
        && stats.damagedChunks() == 0
        && !volumeSet.reader().suspects().contains(volume);
  }

  /** The bytes freed once every replica that shares the file has compacted it. */
  private long freedBytes(int volume, VolumeStats stats, SharedVolumeUsage shared) {
    return store
        .sharedFile(volume)
        .filter(file -> stats.liveBytes() > 0)
        .map(file -> shared.deadBytes(file, stats.size()))
        .orElse(stats.deadBytes());
  }

  private boolean isDue(VolumeStats stats, long freedBytes, long overdueMillis) {
    if (stats.deadBytes() == 0) {
      return stats.size() == 0 && !stats.isOpen();
    }
    // Otherwise a queue whose mail leaves immediately would start a volume for every few messages.
    boolean isWorthSealing =
        !stats.isOpen() || stats.deadBytes() >= settings.sizeBytes() / SMALL_VOLUME_DIVISOR / 4;
    return stats.deadSinceMillis() <= overdueMillis
        || (isWorthSealing && freedBytes >= settings.compactAbove() * stats.size());
  }

  private boolean isSmallAndSealed(VolumeStats stats) {
    return !stats.isOpen() && stats.size() < settings.sizeBytes() / SMALL_VOLUME_DIVISOR;
  }

  private void compact(int volume, Throttle throttle) throws IOException {
    volumeSet.writer().seal(volume);
    List<ChunkPointer> live = volumeSet.index().liveChunks(volume, 0, VolumeSet.BATCH_BYTES);
    while (!live.isEmpty()) {
      List<ChunkRecord> records =
          live.stream().flatMap(pointer -> volumeSet.reader().record(pointer).stream()).toList();
      volumeSet.writer().rewrite(records);
      throttle.acquire(records.stream().mapToLong(ChunkRecord::size).sum());
      if (records.size() < live.size()) {
        return;
      }
      live =
          volumeSet
              .index()
              .liveChunks(volume, live.get(live.size() - 1).offset() + 1, VolumeSet.BATCH_BYTES);
    }
    if (!volumeSet.writer().drop(volume)) {
      throw new IOException(
          volumeSet.files().path(volume) + " still has live chunks after its compaction");
    }
    volumeSet.reaper().retire(volume);
    volumeSet.shared().forget(volume);
  }
}
