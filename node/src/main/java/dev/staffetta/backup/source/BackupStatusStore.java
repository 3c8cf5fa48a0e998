package dev.staffetta.backup.source;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.BackupStatus;
import dev.staffetta.sharding.Feature;
import dev.staffetta.store.PartitionOutages;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.SpareKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The cluster's {@link BackupStatus}: one key of partition 0, changed by compare-and-set. While
 * that has no quorum, a spare partition keeps it, so that scheduled backups go on. Calls block.
 */
public final class BackupStatusStore {

  /** Longer than a failover, which must not cost a running backup its lease. */
  private static final Duration MIN_OUTAGE = Duration.ofSeconds(10);

  private final Store store;

  public BackupStatusStore(Store store) {
    this.store = store;
  }

  /** Reads a possibly stale status; costs no round trip on a node with a replica. */
  public BackupStatus peek() {
    int partition = partition();
    return current(
        partition,
        partition == 0 && store.hasReplica(0) ? store.reader(0).get(key(0)) : stored(partition));
  }

  /**
   * Changes the status atomically.
   *
   * @param change returns empty to leave the status unchanged; may be called several times
   * @return whether it was changed
   */
  public boolean update(Function<BackupStatus, Optional<BackupStatus.Builder>> change) {
    while (true) {
      int partition = partition();
      Optional<byte[]> before = stored(partition);
      Optional<BackupStatus.Builder> after = change.apply(current(partition, before));
      if (after.isEmpty()) {
        return false;
      }
      WriteBatch.Builder batch =
          WriteBatch.builder().markFreesSpace().requireUnchanged(key(partition), before);
      batch.put(key(partition), after.get().build().toByteArray());
      if (Blocking.await(CompareAndSet.isApplied(store.writeAtLeader(partition, batch.build())))) {
        return true;
      }
    }
  }

  private int partition() {
    PartitionOutages outages = store.outages();
    return store.finalizedLevel() >= Feature.OUTAGE_ISOLATION.level()
            && !Blocking.await(outages.hasLeader(0))
            && outages.isDownFor(0, MIN_OUTAGE)
        ? Blocking.await(outages.selfOrSpare(0))
        : 0;
  }

  /** A spare continues from the last complete backup that a replica of partition 0 knows of. */
  private BackupStatus current(int partition, Optional<byte[]> stored) {
    BackupStatus status = parse(stored);
    if (partition == 0) {
      return status;
    }
    BackupStatus first =
        parse(
            Blocking.await(
                store
                    .outages()
                    .getFromSurvivor(0, key(0))
                    .exceptionally(none -> Optional.empty())));
    return first.getLastSuccessMillis() > status.getLastSuccessMillis() ? first : status;
  }

  private Optional<byte[]> stored(int partition) {
    return Blocking.await(store.getAtLeader(partition, List.of(key(partition)))).get(0);
  }

  private static BackupStatus parse(Optional<byte[]> stored) {
    return Protos.parse(
        BackupStatus.parser(), stored.map(ByteString::copyFrom).orElse(ByteString.EMPTY));
  }

  private static byte[] key(int partition) {
    return partition == 0 ? KeyFamily.BACKUP_STATUS.key().build() : SpareKeys.backupStatus();
  }
}
