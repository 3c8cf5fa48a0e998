package dev.staffetta.backup;

import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.BlobLocation;
import dev.staffetta.backup.source.BackupSource;
import java.nio.file.Path;
import java.util.Map;

/**
 * What the workers of one backup share.
 *
 * @param partitions the cluster's partition count when its records were read
 * @param packSizes the size in bytes of each existing pack, by id; thread-safe
 */
record BackupRun(
    BackupSource source,
    int partitions,
    Repository repository,
    Map<Long, Long> packSizes,
    Path scratchDirectory,
    Progress progress) {
  /** False for a blob whose pack has been deleted or truncated, so that it is written again. */
  boolean isPresent(BlobLocation blob) {
    return blob.getLength() > 0
        && blob.getOffset() + blob.getLength() <= packSizes.getOrDefault(blob.getPack(), 0L);
  }
}
