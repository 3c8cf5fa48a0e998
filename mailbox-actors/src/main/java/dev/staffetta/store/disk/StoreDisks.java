package dev.staffetta.store.disk;

import dev.staffetta.config.DiskThresholds;
import dev.staffetta.config.StoreSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The disk with a store's logs and LevelDB, and the one with its volumes if that is another. Each
 * call asks the file system.
 */
public final class StoreDisks {
  /** A new replica is assumed to need a twentieth of its size on the data disk. */
  private static final int REPLICA_BYTES_PER_DATA_BYTE = 20;

  public record Space(long freeBytes, long totalBytes) {}

  /** A directory and the source of its free space. */
  public record Disk(Path directory, LongSupplier freeBytes, StoreSettings.Disk settings) {
    /** Computed at each call, because a disk may be resized. */
    public DiskThresholds thresholds() {
      return settings.thresholds(directory);
    }

    /** What may be written before new mail is refused; negative below that threshold. */
    public long headroomBytes() {
      return freeBytes.getAsLong() - thresholds().refuseBelowBytes();
    }

    /** What work that frees space may write before it has freed any; may be negative. */
    public long spareBytes() {
      return freeBytes.getAsLong() - thresholds().reclaimFloorBytes();
    }

    Space space() {
      return new Space(freeBytes.getAsLong(), directory.toFile().getTotalSpace());
    }
  }

  private final Disk data;
  private final Optional<Disk> volumes;
  private final Lock compactionLock = new ReentrantLock(true);

  public StoreDisks(Disk data, Optional<Disk> volumes) {
    this.data = data;
    this.volumes = volumes;
  }

  public Disk dataDisk() {
    return data;
  }

  /** The data disk, unless the volumes have their own. */
  public Disk volumeDisk() {
    return volumes.orElse(data);
  }

  /** Held while a volume is compacted, so that two compactions do not count on the same space. */
  public Lock compactionLock() {
    return compactionLock;
  }

  public List<Disk> all() {
    return Stream.concat(Stream.of(data), volumes.stream()).toList();
  }

  public Optional<Path> volumeDirectory() {
    return volumes.map(Disk::directory);
  }

  public Space data() {
    return data.space();
  }

  /** Empty if the volumes are in the data directory. */
  public Optional<Space> volumes() {
    return volumes.map(Disk::space);
  }

  /** What logs and indexes may take before new mail is refused. */
  public long availableDataBytes() {
    return Math.max(0, data.headroomBytes());
  }

  public long freeVolumeBytes() {
    return volumeDisk().freeBytes().getAsLong();
  }

  /**
   * The free space of a single disk, with the volume disk's thresholds, that would have room for as
   * many replicas.
   */
  public long freeReplicaBytes() {
    if (volumes.isEmpty()) {
      return data.freeBytes().getAsLong();
    }
    long refuseBelowBytes = volumeDisk().thresholds().refuseBelowBytes();
    long headroom = data.headroomBytes();
    long equivalent =
        headroom < 0
            ? Math.max(0, refuseBelowBytes + headroom)
            : refuseBelowBytes + headroom * REPLICA_BYTES_PER_DATA_BYTE;
    return Math.min(equivalent, freeVolumeBytes());
  }
}
