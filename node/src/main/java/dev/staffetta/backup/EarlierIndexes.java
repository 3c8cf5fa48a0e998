package dev.staffetta.backup;

import com.google.common.collect.Lists;
import dev.staffetta.backup.format.BackupChronology;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.store.keys.PartitionLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a destination already has of each partition: checkpoints of an unfinished run, and the last
 * backup. The mail of a partition that is newer than those is listed under its ancestors.
 *
 * @param checkpoints by partition; read in advance, because a parent's worker replaces its own
 * @param lastBackup the indexes of the last backup; none if there is no such backup
 */
record EarlierIndexes(
    PartitionLayout layout,
    List<Optional<PartitionIndex>> checkpoints,
    List<Optional<PartitionIndex>> lastBackup) {

  static EarlierIndexes read(Repository repository, PartitionLayout layout) {
    return new EarlierIndexes(
        layout,
        PartitionWorkers.map(layout.count(), p -> unlessDamaged(() -> repository.checkpoint(p))),
        lastManifest(repository, layout)
            .map(
                last ->
                    PartitionWorkers.map(
                        last.getPartitionsCount(), p -> index(repository, last, p)))
            .orElse(List.of()));
  }

  /** The indexes that may list a partition's messages, the most specific first. */
  List<PartitionIndex> of(int partition) {
    List<PartitionIndex> indexes = new ArrayList<>();
    int ancestor = partition;
    checkpoints.get(ancestor).ifPresent(indexes::add);
    while (ancestor >= Math.max(lastBackup.size(), layout.initial())) {
      ancestor = layout.parentOf(ancestor);
      checkpoints.get(ancestor).ifPresent(indexes::add);
    }
    if (ancestor < lastBackup.size()) {
      lastBackup.get(ancestor).ifPresent(indexes::add);
    }
    return indexes;
  }

  private static Optional<Manifest> lastManifest(Repository repository, PartitionLayout layout) {
    Instant now = Instant.now();
    return Lists.reverse(repository.backups()).stream()
        .sorted(Comparator.comparing(id -> BackupChronology.isInFuture(id, now)))
        .flatMap(id -> unlessDamaged(() -> Optional.of(repository.manifest(id))).stream())
        .filter(manifest -> isRelated(Layouts.of(manifest), layout))
        .findFirst();
  }

  private static boolean isRelated(PartitionLayout earlier, PartitionLayout now) {
    return earlier.count() == now.count()
        || (earlier.initial() == now.initial() && earlier.count() < now.count());
  }

  private static Optional<PartitionIndex> index(
      Repository repository, Manifest backup, int partition) {
    try (PackReader reader = new PackReader(repository)) {
      return unlessDamaged(
          () ->
              Optional.of(
                  reader.readPage(backup.getPartitions(partition), PartitionIndex.parser())));
    }
  }

  /** Damage in an earlier backup only means that more is copied. */
  private static <T> Optional<T> unlessDamaged(Supplier<Optional<T>> reading) {
    try {
      return reading.get();
    } catch (DamagedBackupException e) {
      return Optional.empty();
    }
  }
}
