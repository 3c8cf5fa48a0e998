package dev.staffetta.backup;

import com.google.common.collect.Lists;
import dev.staffetta.backup.format.BackupChronology;
import dev.staffetta.backup.format.BackupGaps;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.ClusterDescription;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionGap;
import dev.staffetta.store.keys.PartitionLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the newest earlier copy of each partition that a backup cannot read. */
final class GapFiller {
  private final Repository repository;
  private final ClusterDescription cluster;

  /**
   * What stands in for a partition.
   *
   * @param root empty if no backup has the partition
   */
  record Filling(PartitionGap gap, PageRef root) {}

  GapFiller(Repository repository, ClusterDescription cluster) {
    this.repository = repository;
    this.cluster = cluster;
  }

  /** The fillings by partition, in ascending order. */
  SortedMap<Integer, Filling> fill(Set<Integer> partitions, PartitionLayout layout) {
    SortedMap<Integer, Filling> fillings = new TreeMap<>();
    Instant now = Instant.now();
    List<BackupId> newestFirst =
        new ArrayList<>(partitions.isEmpty() ? List.of() : Lists.reverse(repository.backups()));
    newestFirst.sort(Comparator.comparing(id -> BackupChronology.isInFuture(id, now)));
    try (PackReader packs = new PackReader(repository)) {
      for (BackupId id : newestFirst) {
        if (fillings.size() < partitions.size()) {
          readManifest(id)
              .ifPresent(earlier -> carryOver(earlier, partitions, layout, packs, fillings));
        }
      }
    }
    for (int partition : partitions) {
      fillings.putIfAbsent(
          partition,
          new Filling(
              PartitionGap.newBuilder().setPartition(partition).build(),
              PageRef.getDefaultInstance()));
    }
    return fillings;
  }

  private Optional<Manifest> readManifest(BackupId id) {
    try {
      return Optional.of(repository.manifest(id))
          .filter(earlier -> earlier.getCluster().getName().equals(cluster.getName()));
    } catch (DamagedBackupException e) {
      return Optional.empty();
    }
  }

  private static void carryOver(
      Manifest earlier,
      Set<Integer> partitions,
      PartitionLayout layout,
      PackReader packs,
      Map<Integer, Filling> fillings) {
    for (int partition : partitions) {
      Optional<Instant> savedAt = BackupGaps.savedAt(earlier, partition);
      if (!fillings.containsKey(partition)
          && savedAt.isPresent()
          && hasSameNames(Layouts.of(earlier), layout, partition)
          && packs.isIntact(earlier.getPartitions(partition))) {
        fillings.put(
            partition,
            new Filling(
                PartitionGap.newBuilder()
                    .setPartition(partition)
                    .setSavedMillis(savedAt.get().toEpochMilli())
                    .build(),
                earlier.getPartitions(partition)));
      }
    }
  }

  /** A copy from before a split would bring back old data of the other half too. */
  private static boolean hasSameNames(PartitionLayout earlier, PartitionLayout now, int partition) {
    return partition < earlier.count()
        && earlier.initial() == now.initial()
        && earlier.modulusOf(partition) == now.modulusOf(partition);
  }
}
