package dev.staffetta.store.volume;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The combined usage, by all replicas of a node, of the volumes that they share since a split. Half
 * of such a volume is garbage to each of them, but compacting it would free nothing.
 */
public final class SharedVolumeUsage {
  public static final SharedVolumeUsage UNKNOWN = of(List.of());

  private record Usage(int replicas, long liveBytes) {
    Usage plus(Usage other) {
      return new Usage(replicas + other.replicas, liveBytes + other.liveBytes);
    }
  }

  private final Map<Long, Usage> byInode = new HashMap<>();

  private SharedVolumeUsage() {}

  /** Measures the current usage. */
  public static SharedVolumeUsage of(List<ReplicaStore> replicas) {
    SharedVolumeUsage usage = new SharedVolumeUsage();
    for (ReplicaStore replica : replicas) {
      replica
          .parts()
          .index()
          .volumes()
          .forEach(
              (volume, stats) ->
                  replica
                      .sharedFile(volume)
                      .ifPresent(
                          file ->
                              usage.byInode.merge(
                                  file.inode(), new Usage(1, stats.liveBytes()), Usage::plus)));
    }
    return usage;
  }

  /** The bytes of a file that no replica needs; 0 while one of them is not open. */
  long deadBytes(SharedVolumes.SharedFile file, long size) {
    Usage usage = byInode.getOrDefault(file.inode(), new Usage(0, 0));
    return usage.replicas() < file.links() ? 0 : Math.max(0, size - usage.liveBytes());
  }
}
