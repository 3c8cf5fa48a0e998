package dev.staffetta.recovery;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.model.Refusal;
import dev.staffetta.recovery.RecoveryPlan.PartitionPlan;
import dev.staffetta.recovery.RecoveryPlan.Source;
import dev.staffetta.store.recovery.ClusterSurvey;
import dev.staffetta.store.recovery.ClusterSurvey.Survivor;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Chooses the source of each lost partition: its best replica, or else the backup. No partition
 * starts empty unless the operator names it.
 *
 * @param self the node that restores backups
 * @param backups finds a partition's backup, or throws {@link BackupException}
 */
record RecoveryPlanner(
    ClusterSurvey survey, RecoveryOptions options, String self, IntFunction<BackupId> backups) {
  private static final int ID_LENGTH = 12;

  RecoveryPlan plan() {
    if (!survey.outdated().isEmpty()) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "these nodes run a release that cannot recover a partition; upgrade them first: "
              + String.join(", ", survey.outdated()));
    }
    SortedMap<Integer, Optional<Survivor>> lost = survey.lostPartitions();
    Stream.concat(options.fromBackup().stream(), options.startEmpty().stream())
        .forEach(named -> requireChoice(named, lost.containsKey(named)));
    List<PartitionPlan> partitions =
        lost.keySet().stream().map(number -> plan(number, usableSurvivor(number, lost))).toList();
    return new RecoveryPlan(
        id(partitions),
        List.copyOf(survey.nodes().keySet()),
        List.copyOf(survey.silent()),
        !survey.isFinalized(),
        partitions);
  }

  private void requireChoice(int partition, boolean isLost) {
    if (!isLost) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "partition %d has a quorum or does not exist, so it cannot be replaced"
              .formatted(partition));
    }
    if (options.fromBackup().contains(partition) && options.startEmpty().contains(partition)) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "partition %d cannot both come from a backup and start empty".formatted(partition));
    }
  }

  /** Data that awaits a split is only as good as the replica of the parent that it is in. */
  private Optional<Survivor> usableSurvivor(
      int number, SortedMap<Integer, Optional<Survivor>> lost) {
    if (options.fromBackup().contains(number) || options.startEmpty().contains(number)) {
      return Optional.empty();
    }
    return lost.get(number)
        .filter(
            survivor -> {
              int parent = survivor.awaitsSplit() ? survey.layout().parentOf(number) : -1;
              return !lost.containsKey(parent) || usableSurvivor(parent, lost).isPresent();
            });
  }

  private PartitionPlan plan(int number, Optional<Survivor> survivor) {
    if (survivor.isPresent()) {
      return of(
          number,
          survivor.get().isDamaged() ? Source.DAMAGED_REPLICA : Source.REPLICA,
          survivor.get().node(),
          Optional.empty(),
          survivor.get().completeUntil());
    }
    if (options.startEmpty().contains(number)) {
      return of(number, Source.EMPTY, self, Optional.empty(), Optional.empty());
    }
    try {
      BackupId backup = backups.apply(number);
      return of(
          number, Source.BACKUP, self, Optional.of(backup.text()), Optional.of(backup.time()));
    } catch (BackupException e) {
      return new PartitionPlan(
          number,
          Source.NONE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.of(e.getMessage()));
    }
  }

  private static PartitionPlan of(
      int number, Source source, String node, Optional<String> backup, Optional<Instant> until) {
    return new PartitionPlan(
        number,
        source,
        Optional.of(node),
        backup,
        until.map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString()),
        Optional.empty());
  }

  private String id(List<PartitionPlan> partitions) {
    Hasher hasher = Hashing.sha256().newHasher();
    hasher.putString(survey.silent().toString(), StandardCharsets.UTF_8);
    for (PartitionPlan partition : partitions) {
      hasher.putString(
          List.of(partition.number(), partition.source(), partition.node(), partition.backup())
              .toString(),
          StandardCharsets.UTF_8);
    }
    return hasher.hash().toString().substring(0, ID_LENGTH);
  }
}
