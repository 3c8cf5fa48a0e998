package dev.staffetta.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableSet;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyOwner;
import dev.staffetta.store.keys.StoreKeys;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a restore into another number of partitions does with each kind of store key, by its first
 * byte. A backup saves all keys whether they are known or not; {@code RecordKindTest} fails for one
 * that is neither here nor in {@link KeyOwner}.
 */
enum RecordKind {
  OF_ENTITY(0x10, 0x11, 0x20, 0x21, 0x22, 0x32, 0x50, 0x70, 0x98),
  /** Written by {@link PartitionRestorer} together with their contents. */
  CONTENT_AND_QUEUE(0x30, 0x31, 0x33, 0x34, 0x35, 0x40, 0x41, 0x42, 0x43, 0x44, 0x45),
  /** The progress of a job that the new cluster runs again. */
  RECOMPUTED(0x65, 0x72),
  /** Describes the old cluster itself, so it is left out whatever the number of partitions. */
  OF_OLD_CLUSTER(0x00, 0x01, 0x02, 0x03, 0x04, 0x05, 0xB0),
  /** All others that {@link KeyOwner} knows. */
  OWNED;

  private static final String PLACEMENT = "Placement|";
  private static final String RELAY_QUEUE = "RelayQueue|";

  private final ImmutableSet<Integer> prefixes;

  RecordKind(Integer... prefixes) {
    this.prefixes = ImmutableSet.copyOf(prefixes);
  }

  static Optional<RecordKind> of(int prefix) {
    return Arrays.stream(values())
        .filter(kind -> kind == OWNED ? KeyOwner.knows(prefix) : kind.prefixes.contains(prefix))
        .findFirst();
  }

  /** Whether a record describes the old cluster's nodes or backups. */
  static boolean isOfOldCluster(byte[] key) {
    int prefix = Byte.toUnsignedInt(key[0]);
    return OF_OLD_CLUSTER.prefixes.contains(prefix)
        || (OF_ENTITY.prefixes.contains(prefix) && persistenceId(key).startsWith(PLACEMENT));
  }

  /** Where a store with another number of partitions has a key; empty: it is not copied. */
  static OptionalInt repartition(byte[] key, Store store) {
    return switch (of(Byte.toUnsignedInt(key[0]))
        .orElseThrow(() -> cannotMove("kind %02x".formatted(key[0])))) {
      case OF_ENTITY -> ofEntity(persistenceId(key), store);
      // The directory's counters name no owner; the new cluster counts again.
      case OWNED -> KeyOwner.partitionOf(key, store.layout());
      case CONTENT_AND_QUEUE, RECOMPUTED, OF_OLD_CLUSTER -> OptionalInt.empty();
    };
  }

  private static OptionalInt ofEntity(String persistenceId, Store store) {
    if (persistenceId.startsWith(RELAY_QUEUE)) {
      return OptionalInt.empty();
    }
    if (EntityPartitioner.nameOf(persistenceId).matches("#[1-9]\\d*")) {
      throw cannotMove(persistenceId);
    }
    return OptionalInt.of(EntityPartitioner.of(store, persistenceId));
  }

  private static String persistenceId(byte[] key) {
    if (StoreKeys.isReference(key)) {
      return StoreKeys.referringPersistenceId(key);
    }
    int end = 1;
    while (end < key.length && key[end] != 0) {
      end++;
    }
    return new String(key, 1, end - 1, UTF_8);
  }

  private static BackupException cannotMove(String what) {
    return new BackupException(
        "this release cannot move records of "
            + what
            + " to another partition; restore with the backup's number of partitions, or with the release that made it");
  }
}
