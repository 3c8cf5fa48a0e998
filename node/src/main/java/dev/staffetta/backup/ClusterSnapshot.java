package dev.staffetta.backup;

import dev.staffetta.backup.proto.SnapshotResult;
import dev.staffetta.backup.proto.SnapshotSummary;
import dev.staffetta.backup.proto.SnapshotTask;
import dev.staffetta.store.keys.PartitionLayout;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A snapshot of every partition, all of one layout, so that each account and domain is in exactly
 * one of them. A concurrent split shows in the snapshots' epochs: the new partition is added, and a
 * snapshot of its parent from before the split is replaced.
 */
final class ClusterSnapshot {
  private final Map<Integer, SnapshotSummary> snapshots = new HashMap<>();
  private final Set<String> domainsWithoutDkimKey = new LinkedHashSet<>();
  private final Set<Integer> gaps;
  private PartitionLayout layout;

  private ClusterSnapshot(PartitionLayout layout, Set<Integer> gaps) {
    this.gaps = gaps;
    this.layout = layout;
  }

  /**
   * Takes the snapshots of a cluster that has this layout, or has split further, except the gaps.
   */
  static ClusterSnapshot take(PartitionSaver saver, PartitionLayout known, Set<Integer> gaps) {
    ClusterSnapshot cluster = new ClusterSnapshot(known, gaps);
    cluster.takeMissingSnapshots(saver);
    return cluster;
  }

  PartitionLayout layout() {
    return layout;
  }

  /** The size of all messages. */
  long contentBytes() {
    return snapshots.values().stream().mapToLong(SnapshotSummary::getContentBytes).sum();
  }

  long countDomainsWithoutDkimKey() {
    return snapshots.values().stream().mapToLong(SnapshotSummary::getDomainsWithoutDkimKey).sum();
  }

  List<String> firstDomainsWithoutDkimKey() {
    return List.copyOf(domainsWithoutDkimKey);
  }

  /** The loop terminates because each extra round requires another split. */
  private void takeMissingSnapshots(PartitionSaver saver) {
    int before;
    do {
      before = layout.count();
      SnapshotResult taken =
          saver.snapshot(
              SnapshotTask.newBuilder()
                  .addAllPartitions(missingPartitions())
                  .setPartitionCount(before)
                  .build());
      snapshots.putAll(taken.getPartitionsMap());
      domainsWithoutDkimKey.addAll(taken.getDomainsWithoutDkimKeyList());
      int newest = snapshots.values().stream().mapToInt(SnapshotSummary::getEpoch).max().orElse(0);
      layout = layout.withCount(Math.max(before, newest));
    } while (layout.count() > before);
    if (!missingPartitions().isEmpty()) {
      throw new RestartException(
          "partitions %s were read as of before their split".formatted(missingPartitions()));
    }
  }

  /** The partitions that have no snapshot of the present layout. */
  private List<Integer> missingPartitions() {
    return IntStream.range(0, layout.count())
        .filter(p -> !gaps.contains(p))
        .filter(p -> !snapshots.containsKey(p) || snapshots.get(p).getEpoch() != layout.epochOf(p))
        .boxed()
        .toList();
  }
}
