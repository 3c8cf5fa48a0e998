package dev.staffetta.store.replica;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.disk.StoreDisks;
import dev.staffetta.store.log.OpenReplica;
import dev.staffetta.store.throttle.Throttle;
import dev.staffetta.store.volume.SharedVolumeUsage;
import dev.staffetta.store.volume.VolumeCompactor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Frees the space of Raft logs and of garbage in volumes on this node, ahead of the background
 * work. An instance serves one request. Its methods block.
 */
public final class ReplicaReclaimer {
  /** Ratis deletes segments in the background, and keeps those with entries not yet applied. */
  private static final Duration TRUNCATION_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final ReplicaManager replicas;
  private final StoreDisks disks;
  private final Consumer<Duration> pause;

  /** What each replica's compactor had freed before this request. */
  private final Map<VolumeCompactor, Long> freedBefore = new ConcurrentHashMap<>();

  /** The replicas whose compactions would take space and free none. */
  private final Set<VolumeCompactor> pinned = new HashSet<>();

  private record Volume(
      Partition partition, VolumeCompactor compactor, VolumeCompactor.Candidate garbage) {}

  /**
   * @param pause waits, and throws if the work is to stop
   */
  public ReplicaReclaimer(ReplicaManager replicas, StoreDisks disks, Consumer<Duration> pause) {
    this.replicas = replicas;
    this.disks = disks;
    this.pause = pause;
    openReplicas().forEach(replica -> track(replica.compactor()));
  }

  /** The size of the log segments that {@link #truncateLogs} would delete. */
  public long logBytes() {
    return keepsLogs() ? 0 : closedSegments().values().stream().mapToLong(Long::longValue).sum();
  }

  /** Deletes the logs, even those kept for absent replicas, and returns the bytes freed. */
  public long truncateLogs() {
    if (keepsLogs()) {
      return 0;
    }
    Map<Path, Long> segments = closedSegments();
    replicas
        .table()
        .all()
        .forEach(partition -> partition.replica().ifPresent(Replica::truncateLog));
    long deadline = System.nanoTime() + TRUNCATION_TIMEOUT.toNanos();
    while (segments.keySet().stream().anyMatch(Files::exists) && System.nanoTime() - deadline < 0) {
      pause.accept(POLL_INTERVAL);
    }
    segments.keySet().removeIf(Files::exists);
    return segments.values().stream().mapToLong(Long::longValue).sum();
  }

  /** What {@link #compactVolumes} would free. */
  public long garbageBytes(double minFraction) {
    return freedBy(candidates(minFraction, sharedUsage()));
  }

  /**
   * Compacts the volumes of which at least a fraction is garbage, the emptiest first. A volume
   * whose copy would bring the disk close to the stop waits until others have made room.
   *
   * @param onProblem is told of each volume that fails
   * @return the garbage in the volumes for which there was no room
   */
  public long compactVolumes(double minFraction, Consumer<String> onProblem) {
    SharedVolumeUsage shared = sharedUsage();
    List<Volume> waiting = candidates(minFraction, shared);
    int before;
    do {
      before = waiting.size();
      waiting.removeIf(volume -> tryCompact(volume, shared, onProblem));
    } while (waiting.size() < before);
    return freedBy(waiting);
  }

  /** What compactions have freed since this request began, including those in the background. */
  public long freedVolumeBytes() {
    return freedBefore.entrySet().stream()
        .mapToLong(before -> before.getKey().totalFreedBytes() - before.getValue())
        .sum();
  }

  /**
   * Where only the volumes' disk is short of space, the logs free nothing there. An absent replica
   * needs them to apply the deletions, since it has no room for a snapshot.
   */
  private boolean keepsLogs() {
    return disks.volumeDirectory().isPresent() && disks.availableDataBytes() > 0;
  }

  /** A reader holds them for a moment; a backup or a transfer for much longer. */
  private boolean awaitDeletions(VolumeCompactor compactor) throws IOException {
    long deadline = System.nanoTime() + TRUNCATION_TIMEOUT.toNanos();
    while (!compactor.deleteRetiredVolumes()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      pause.accept(POLL_INTERVAL);
    }
    return true;
  }

  /** Returns false if there is no room for it. */
  private boolean tryCompact(Volume volume, SharedVolumeUsage shared, Consumer<String> onProblem) {
    pause.accept(Duration.ZERO);
    Throttle throttle =
        bytes -> pause.accept(Duration.ofNanos(replicas.backgroundRate().delayNanos(bytes)));
    track(volume.compactor());
    disks.compactionLock().lock();
    try {
      if (pinned.contains(volume.compactor()) || !awaitDeletions(volume.compactor())) {
        pinned.add(volume.compactor());
        onProblem.accept(
            volume.partition()
                + ": a backup, transfer or verification is using its old volumes, which are deleted when that ends; repeat the command then");
        return true;
      }
      return volume
          .compactor()
          .compactNow(volume.garbage().volume(), disks.volumeDisk().spareBytes(), shared, throttle);
    } catch (IOException | StoreException e) {
      onProblem.accept(
          "%s: cannot compact volume %d: %s"
              .formatted(volume.partition(), volume.garbage().volume(), e.getMessage()));
      return true;
    } finally {
      disks.compactionLock().unlock();
    }
  }

  private List<Volume> candidates(double minFraction, SharedVolumeUsage shared) {
    List<Volume> volumes = new ArrayList<>();
    for (Partition partition : replicas.table().all()) {
      partition
          .opened()
          .map(OpenReplica::compactor)
          .ifPresent(
              compactor ->
                  compactor
                      .candidates(minFraction, shared)
                      .forEach(garbage -> volumes.add(new Volume(partition, compactor, garbage))));
    }
    volumes.sort(Comparator.comparingDouble(volume -> -volume.garbage().garbageFraction()));
    return volumes;
  }

  private static long freedBy(List<Volume> volumes) {
    return volumes.stream().mapToLong(volume -> volume.garbage().freedBytes()).sum();
  }

  private Map<Path, Long> closedSegments() {
    Map<Path, Long> sizes = new HashMap<>();
    for (Partition partition : replicas.table().all()) {
      if (partition.opened().isPresent()) {
        try {
          RaftLogSegment.in(new ReplicaDirectory(partition.directory().root()).current()).stream()
              .filter(segment -> !segment.isOpen())
              .forEach(segment -> sizes.put(segment.path(), segment.path().toFile().length()));
        } catch (IOException e) {
          throw new UncheckedIOException("cannot list the Raft log of " + partition, e);
        }
      }
    }
    return sizes;
  }

  private void track(VolumeCompactor compactor) {
    freedBefore.putIfAbsent(compactor, compactor.totalFreedBytes());
  }

  private SharedVolumeUsage sharedUsage() {
    return SharedVolumeUsage.of(openReplicas().stream().map(OpenReplica::store).toList());
  }

  private List<OpenReplica> openReplicas() {
    return replicas.table().all().stream()
        .flatMap(partition -> partition.opened().stream())
        .toList();
  }
}
