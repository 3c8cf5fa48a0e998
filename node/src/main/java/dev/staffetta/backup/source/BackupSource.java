package dev.staffetta.backup.source;

import dev.staffetta.backup.format.BackupGaps;
import dev.staffetta.backup.proto.ClusterDescription;
import dev.staffetta.backup.proto.ContentsReply;
import dev.staffetta.backup.proto.ContentsRequest;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.RecordsReply;
import dev.staffetta.backup.proto.RecordsRequest;
import java.time.Instant;
import java.util.List;

/**
 * The running cluster that a backup reads. Calls block, are thread-safe, and throw a {@link
 * Refusal} with {@code UNAVAILABLE} when trying again may help.
 */
public interface BackupSource {
  /** The maximum bytes and slices that one {@link #contents} call may ask for. */
  int MAX_REQUEST_BYTES = 4 << 20;

  int MAX_REQUEST_SLICES = 512;

  ClusterDescription describe();

  /**
   * The next part of a partition's records. All parts come from one snapshot, which includes
   * everything that was acknowledged before the first call. After a failure the caller begins
   * again.
   */
  RecordsReply records(RecordsRequest request);

  /** Reads slices of message contents. */
  ContentsReply contents(ContentsRequest request);

  /** Generates a new domain's first DKIM key, unless it has one by now. */
  void generateDkimKey(String domain);

  /** Records the start time of a completed backup, for the metrics. */
  void recordSuccess(Instant started);

  /** Records the partitions that a backup could not read, for the metrics. */
  void recordGaps(List<Integer> partitions);

  /** Records a saved backup. One that has skipped anything is no success. */
  default void recordResult(Manifest backup) {
    if (backup.getGapsCount() > 0) {
      recordGaps(BackupGaps.partitions(backup));
    } else if (backup.getSkipped() == 0) {
      recordSuccess(Instant.ofEpochMilli(backup.getStartedMillis()));
    }
  }
}
