package dev.staffetta.backup.source;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.BackupStatus;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The cluster's {@link BackupStatus}: one key of partition 0, changed by compare-and-set. Calls
 * block.
 */
public final class BackupStatusStore {

  private final Store store;

  public BackupStatusStore(Store store) {
    this.store = store;
  }

  /** Reads a possibly stale status; costs no round trip on a node with a replica. */
  public BackupStatus peek() {
    return parse(store.hasReplica(0) ? store.reader(0).get(key()) : stored());
  }

  /**
   * Changes the status atomically.
   *
   * @param change returns empty to leave the status unchanged; may be called several times
   * @return whether it was changed
   */
  public boolean update(Function<BackupStatus, Optional<BackupStatus.Builder>> change) {
    while (true) {
      Optional<byte[]> before = stored();
      Optional<BackupStatus.Builder> after = change.apply(parse(before));
      if (after.isEmpty()) {
        return false;
      }
      WriteBatch.Builder batch =
          WriteBatch.builder().markFreesSpace().requireUnchanged(key(), before);
      batch.put(key(), after.get().build().toByteArray());
      if (Blocking.await(CompareAndSet.isApplied(store.writeAtLeader(0, batch.build())))) {
        return true;
      }
    }
  }

  private Optional<byte[]> stored() {
    return Blocking.await(store.getAtLeader(0, List.of(key()))).get(0);
  }

  private static BackupStatus parse(Optional<byte[]> stored) {
    return Protos.parse(
        BackupStatus.parser(), stored.map(ByteString::copyFrom).orElse(ByteString.EMPTY));
  }

  private static byte[] key() {
    return KeyFamily.BACKUP_STATUS.key().build();
  }
}
