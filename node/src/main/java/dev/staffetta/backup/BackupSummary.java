package dev.staffetta.backup;

import dev.staffetta.backup.format.BackupGaps;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.NodeShare;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One backup, as {@code --json} prints it.
 *
 * @param time when it began, in ISO 8601
 * @param messages stored copies; a message in several folders of an account counts once
 * @param writtenBytes what it added to the destination
 * @param skipped records that were damaged in the cluster
 * @param problems descriptions of the first skipped records
 * @param domainsWithoutDkimKey new domains whose first key was not generated yet
 * @param finalizedLevel the feature level that a release needs to restore it; 0 if no upgrade was
 *     finalized
 * @param gaps the partitions that had no quorum; the totals leave them out
 */
public record BackupSummary(
    String id,
    String time,
    double seconds,
    String cluster,
    int partitions,
    boolean scheduled,
    long messages,
    long messageBytes,
    long writtenBytes,
    long skipped,
    List<String> problems,
    long domainsWithoutDkimKey,
    List<Share> nodes,
    int finalizedLevel,
    List<Gap> gaps) {
  /**
   * A partition that the backup could not read.
   *
   * @param savedAt when the earlier backup began whose copy it has instead; empty if it has none
   */
  public record Gap(int partition, Optional<String> savedAt) {
    public String describe() {
      return BackupGaps.describe(partition, savedAt);
    }
  }

  /**
   * What one node has saved.
   *
   * @param node empty for the command itself
   * @param spooledBytes the temporary space that the records took
   */
  public record Share(
      String node, int partitions, long spooledBytes, long messageBytes, long writtenBytes) {
    static Share of(NodeShare share) {
      return new Share(
          share.getNode(),
          share.getPartitions(),
          share.getSpooledBytes(),
          share.getMessageBytes(),
          share.getWrittenBytes());
    }
  }

  public static BackupSummary of(BackupId id, Manifest manifest) {
    return new BackupSummary(
        id.text(),
        id.time().toString(),
        (manifest.getFinishedMillis() - manifest.getStartedMillis()) / 1000.0,
        manifest.getCluster().getName(),
        manifest.getPartitionsCount(),
        manifest.getScheduledMillis() > 0,
        manifest.getMessages(),
        manifest.getMessageBytes(),
        manifest.getWrittenBytes(),
        manifest.getSkipped(),
        List.copyOf(manifest.getProblemsList()),
        manifest.getDomainsWithoutDkimKey(),
        manifest.getSharesList().stream()
            .map(Share::of)
            .sorted(Comparator.comparing(Share::node))
            .toList(),
        manifest.getCluster().getFinalizedLevel(),
        BackupGaps.partitions(manifest).stream()
            .map(
                partition ->
                    new Gap(
                        partition, BackupGaps.savedAt(manifest, partition).map(Instant::toString)))
            .toList());
  }

  /** A warning if the backup lacks DKIM keys. */
  public Optional<String> dkimWarning() {
    return domainsWithoutDkimKey == 0
        ? Optional.empty()
        : Optional.of(
            ("This backup has no DKIM key for %d new domains. Each run generates more; back up again"
                    + " after you publish their DNS records.")
                .formatted(domainsWithoutDkimKey));
  }
}
