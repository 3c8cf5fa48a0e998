package dev.staffetta.backup.format;

import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionGap;
import dev.staffetta.backup.storage.BackupException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads what a manifest says about the partitions that had no quorum during its backup. */
public final class BackupGaps {
  private BackupGaps() {}

  /** The partitions that the backup could not read itself, in ascending order. */
  public static List<Integer> partitions(Manifest backup) {
    return backup.getGapsList().stream().map(PartitionGap::getPartition).toList();
  }

  /**
   * The time as of which a backup has a partition: its own start, or that of the backup from which
   * the partition was carried over. Empty if it lacks the partition.
   */
  public static Optional<Instant> savedAt(Manifest backup, int partition) {
    return backup.getGapsList().stream()
        .filter(gap -> gap.getPartition() == partition)
        .findFirst()
        .map(gap -> Optional.of(gap.getSavedMillis()).filter(millis -> millis > 0))
        .orElse(Optional.of(backup.getStartedMillis()))
        .map(Instant::ofEpochMilli);
  }

  /** Whether a root stands for a partition of which the backup has nothing. */
  public static boolean isAbsent(PageRef root) {
    return root.equals(PageRef.getDefaultInstance());
  }

  /** A line for each gap, for the operator. */
  public static List<String> describe(Manifest backup) {
    return partitions(backup).stream()
        .map(partition -> describe(partition, savedAt(backup, partition).map(Instant::toString)))
        .toList();
  }

  public static String describe(int partition, Optional<String> savedAt) {
    return "partition %d had no quorum; %s"
        .formatted(
            partition,
            savedAt
                .map(time -> "the backup has it as of " + time)
                .orElse("the backup has nothing of it"));
  }

  /** Fails unless the backup has some state of every partition. */
  public static void requireAllPartitions(BackupId id, Manifest backup) {
    List<Integer> absent =
        partitions(backup).stream()
            .filter(partition -> savedAt(backup, partition).isEmpty())
            .toList();
    if (!absent.isEmpty()) {
      throw new BackupException(
          "backup %s lacks partitions %s, which had no quorum; choose another backup with --at, or restore the other accounts with --account"
              .formatted(id, absent));
    }
  }
}
