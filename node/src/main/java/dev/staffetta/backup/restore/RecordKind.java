package dev.staffetta.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableSet;
import com.google.errorprone.annotations.Immutable;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.StoreKeys;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Every kind of store key by its first byte, and where a cluster with another number of partitions
 * keeps it. A backup saves all keys whether they are listed or not; {@code RecordKindTest} fails
 * for one that is missing here.
 */
enum RecordKind {
  JOURNAL(RecordKind::byEntity, 0x10, 0x11, 0x20, 0x21, 0x22),
  BY_PERSISTENCE_ID(RecordKind::byEntity, 0x50, 0x70, 0x98),
  CONTENT_REFERENCE((key, store) -> ofEntity(StoreKeys.referringPersistenceId(key), store), 0x32),
  CONTENT_HOLDER(byNameAt(17), 0x36),

  /** The key begins with an account's key, an address or a domain. */
  BY_NAME(byNameAt(1), 0x60, 0x61, 0x62, 0x66, 0x71, 0x80, 0x90, 0xA2, 0xD0, 0xD1, 0xD2),

  /** The same after a time of eight bytes. */
  BY_TIME_AND_NAME(byNameAt(9), 0x81, 0x91, 0xD3),
  CERTIFICATE_CHECK(byNameAt(10), 0x67),
  NOTE_INDEX(
      (key, store) -> OptionalInt.of(store.partitionOf(StoreKeys.accountWithNote(key))), 0x82),
  DIRECTORY(RecordKind::byListedDomain, 0x64),
  FIRST_PARTITION((key, store) -> OptionalInt.of(0), 0x63, 0xA0, 0xA1, 0xA3),

  /** Written by {@link PartitionRestorer} together with their contents. */
  CONTENT_AND_QUEUE(
      RecordKind::nowhere, 0x30, 0x31, 0x33, 0x34, 0x35, 0x40, 0x41, 0x42, 0x43, 0x44, 0x45),

  /** The progress of a job that the new cluster runs again. */
  RECOMPUTED(RecordKind::nowhere, 0x65, 0x72),

  /** Describes the old cluster itself, so it is left out whatever the number of partitions. */
  OF_OLD_CLUSTER(RecordKind::nowhere, 0x00, 0x01, 0x02, 0x03, 0xB0);

  private static final String PLACEMENT = "Placement|";
  private static final String RELAY_QUEUE = "RelayQueue|";

  /** Finds a key's partition; empty: it is not copied. */
  @Immutable
  private interface Rule {
    OptionalInt partition(byte[] key, Store store);
  }

  private final Rule rule;
  private final ImmutableSet<Integer> prefixes;

  RecordKind(Rule rule, Integer... prefixes) {
    this.rule = rule;
    this.prefixes = ImmutableSet.copyOf(prefixes);
  }

  static Optional<RecordKind> of(int prefix) {
    return Arrays.stream(values()).filter(kind -> kind.prefixes.contains(prefix)).findFirst();
  }

  /** Whether a record describes the old cluster's nodes or backups. */
  static boolean isOfOldCluster(byte[] key) {
    int prefix = Byte.toUnsignedInt(key[0]);
    return OF_OLD_CLUSTER.prefixes.contains(prefix)
        || (JOURNAL.prefixes.contains(prefix) && nameAt(key, 1).startsWith(PLACEMENT));
  }

  /** Where a store with another number of partitions has a key; empty: it is not copied. */
  static OptionalInt repartition(byte[] key, Store store) {
    return of(Byte.toUnsignedInt(key[0]))
        .orElseThrow(() -> cannotMove("kind %02x".formatted(key[0])))
        .rule
        .partition(key, store);
  }

  private static OptionalInt byEntity(byte[] key, Store store) {
    return ofEntity(nameAt(key, 1), store);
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

  private static Rule byNameAt(int offset) {
    return (key, store) -> OptionalInt.of(store.partitionOf(nameAt(key, offset)));
  }

  /** The counters are left out; the new cluster counts again. */
  private static OptionalInt byListedDomain(byte[] key, Store store) {
    String name = nameAt(key, 2);
    return key[1] == '#'
        ? OptionalInt.empty()
        : OptionalInt.of(store.partitionOf(name.substring(name.lastIndexOf('@') + 1)));
  }

  private static OptionalInt nowhere(byte[] key, Store store) {
    return OptionalInt.empty();
  }

  /** The text up to a zero byte or the end. */
  private static String nameAt(byte[] key, int offset) {
    int end = offset;
    while (end < key.length && key[end] != 0) {
      end++;
    }
    return new String(key, offset, end - offset, UTF_8);
  }

  private static BackupException cannotMove(String what) {
    return new BackupException(
        "this release cannot move records of "
            + what
            + " to another partition; restore with the backup's number of partitions, or with the release that made it");
  }
}
