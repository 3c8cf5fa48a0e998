package dev.staffetta.backup;

import dev.staffetta.backup.source.BackupSource;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.store.keys.PartitionLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A snapshot of every partition, all of one layout, so that each account and domain is in exactly
 * one of them. A concurrent split shows in the snapshots' epochs: the new partition is added, and a
 * snapshot of its parent from before the split is replaced.
 */
final class ClusterSnapshot implements AutoCloseable {
  private final Map<Integer, PartitionSnapshot> snapshots = new ConcurrentHashMap<>();
  private PartitionLayout layout;

  private ClusterSnapshot(PartitionLayout layout) {
    this.layout = layout;
  }

  /** Takes the snapshots of a cluster that has this layout, or has split further. */
  static ClusterSnapshot take(BackupSource source, PartitionLayout known, Path scratchDirectory) {
    ClusterSnapshot cluster = new ClusterSnapshot(known);
    try {
      cluster.takeMissingSnapshots(source, scratchDirectory);
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  PartitionLayout layout() {
    return layout;
  }

  PartitionSnapshot of(int partition) {
    return snapshots.get(partition);
  }

  /** The size of all messages. */
  long contentBytes() {
    return snapshots.values().stream().mapToLong(PartitionSnapshot::contentBytes).sum();
  }

  @Override
  public void close() {
    snapshots.values().forEach(PartitionSnapshot::close);
  }

  /** The loop terminates because each extra round requires another split. */
  private void takeMissingSnapshots(BackupSource source, Path scratchDirectory) {
    int before;
    do {
      before = layout.count();
      List<Integer> missingPartitions = missingPartitions();
      PartitionWorkers.run(
          missingPartitions.size(),
          i -> {
            int partition = missingPartitions.get(i);
            Optional.ofNullable(snapshots.remove(partition)).ifPresent(PartitionSnapshot::close);
            snapshots.put(
                partition,
                PartitionSnapshot.take(source, partition, layout.count(), scratchDirectory));
          });
      int newest = snapshots.values().stream().mapToInt(PartitionSnapshot::epoch).max().orElse(0);
      layout = new PartitionLayout(layout.initial(), Math.max(before, newest));
    } while (layout.count() > before);
    if (!missingPartitions().isEmpty()) {
      throw new BackupException(
          "partitions %s were read as of before their split; run the command again"
              .formatted(missingPartitions()));
    }
  }

  /** The partitions that have no snapshot of the present layout. */
  private List<Integer> missingPartitions() {
    return IntStream.range(0, layout.count())
        .filter(p -> !snapshots.containsKey(p) || snapshots.get(p).epoch() != layout.epochOf(p))
        .boxed()
        .toList();
  }
}
