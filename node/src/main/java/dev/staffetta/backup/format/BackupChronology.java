package dev.staffetta.backup.format;

import dev.staffetta.backup.proto.BackupOrder;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.store.clock.ClockGuard;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Determines which backup was made last. Ids sort by the clock that made them, so a backup lists
 * the existing ones that are dated after it, and supersedes them.
 */
public final class BackupChronology {
  private BackupChronology() {}

  /** Lists the existing backups that a new one supersedes, for its manifest. */
  public static BackupOrder orderOf(BackupId id, Repository repository) {
    return BackupOrder.newBuilder()
        .addAllSupersedes(
            repository.backups().stream()
                .filter(other -> other.compareTo(id) > 0)
                .map(BackupId::text)
                .toList())
        .build();
  }

  /** Finds the most recent backup, if any, by reading every manifest. */
  public static Optional<BackupId> newest(Repository repository, Instant now) {
    List<BackupId> all = repository.backups();
    Set<String> superseded = new HashSet<>();
    for (BackupId id : all) {
      Optional<BackupOrder> order = storedOrder(repository, id);
      order.ifPresent(known -> superseded.addAll(known.getSupersedesList()));
      // Release 0.2.0 recorded no order, so its dates are all there is to go by.
      if (order.isEmpty() && isInFuture(id, now)) {
        superseded.add(id.text());
      }
    }
    return all.stream()
        .max(
            Comparator.comparing((BackupId id) -> !superseded.contains(id.text()))
                .thenComparing(Comparator.naturalOrder()));
  }

  /** A future date means that the backup's clock was wrong, or that the local clock is. */
  public static boolean isInFuture(BackupId id, Instant now) {
    return id.time().isAfter(now.plus(ClockGuard.TOLERANCE));
  }

  private static Optional<BackupOrder> storedOrder(Repository repository, BackupId id) {
    try {
      return Optional.of(repository.manifest(id))
          .filter(Manifest::hasOrder)
          .map(Manifest::getOrder);
    } catch (DamagedBackupException e) {
      return Optional.empty();
    }
  }
}
