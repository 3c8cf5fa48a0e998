package dev.staffetta.backup.restore;

import dev.staffetta.backup.Progress;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.points.PartitionView;
import dev.staffetta.backup.points.RestorePoint;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.ReplicaReader;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a restore point has of one partition of the running cluster that it was made of.
 *
 * @param layout the cluster's, which may have split since the backup
 */
public record SavedPartition(RestorePoint point, PartitionLayout layout, int number) {
  public BackupId backup() {
    return point.backup();
  }

  /**
   * It has everything that was acknowledged before this time. That is earlier than the backup if
   * the partition was already lost then, and empty if the backup has nothing of it.
   */
  public Optional<Instant> savedAt() {
    return point.timeOf(savedNumber());
  }

  /** The size of its messages, if all names have equally much. */
  public long estimatedBytes() {
    return point.manifest().getMessageBytes() / layout.modulusOf(number);
  }

  /** Reads the saved records, which may include those of partitions that were split off later. */
  public <T> T read(Function<ReplicaReader, T> reading) {
    try (PartitionView view = point.view(savedNumber())) {
      return reading.apply(view.records());
    }
  }

  /**
   * Writes the saved data into a new replica.
   *
   * @return a lost shipment, and the messages that are damaged in the backup, and were replaced by
   *     a notice
   */
  public List<String> restore(ReplacementReplica replica, Progress progress) {
    ClusterRestorer.Job job =
        new ClusterRestorer.Job(point, layout, true, progress, new LongAdder(), new LongAdder());
    progress.begin("restoring partition " + number, estimatedBytes());
    try (PackReader packs = new PackReader(point.repository());
        StoreLoader loader = new StoreLoader()) {
      loader.begin(replica.writer(), number);
      PartitionRestorer restorer = new PartitionRestorer(job, savedNumber(), packs, loader);
      restorer.restore();
      // A queue stays behind in a split, and the queues of other partitions still exist.
      if (!job.keepsPartitions() && savedNumber() == number) {
        restorer.restoreQueue(item -> number);
      }
      replica.commit(loader, number);
      return Stream.concat(
              Stream.ofNullable(point.breaks().get(savedNumber())),
              loader.problems(number).descriptions().stream())
          .toList();
    } catch (IOException e) {
      throw BackupException.cannot("write the replica of partition " + number, e);
    }
  }

  private int savedNumber() {
    return Layouts.ancestor(layout, number, point.layout().count());
  }
}
