package dev.staffetta.backup;

import com.google.common.collect.Lists;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.format.RepositoryLock;
import dev.staffetta.backup.proto.ClusterDescription;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.source.BackupSource;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.model.Refusal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a backup of a running cluster.
 *
 * <p>It first takes a snapshot of every partition's records, so that they are close in time. All
 * data of an account is in one partition, so an account is saved as of one moment. Then it copies
 * the messages that the destination lacks. The backup exists once its manifest is written; a run
 * that dies earlier leaves only packs and checkpoints, which the next run uses.
 */
public final class BackupCreator {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCreator.class);

  private final BackupSource source;
  private final Repository repository;
  private final Path scratchDirectory;
  private final Progress progress;

  public BackupCreator(
      BackupSource source, Repository repository, Path scratchDirectory, Progress progress) {
    this.source = source;
    this.repository = repository;
    this.scratchDirectory = scratchDirectory;
    this.progress = progress;
  }

  /**
   * Runs to the end.
   *
   * @param isFull copy everything again, using nothing that the destination has
   * @param scheduled the time for which the schedule runs it
   */
  public BackupSummary create(boolean isFull, Optional<Instant> scheduled) {
    long begun = System.nanoTime();
    ClusterDescription cluster = Blocking.retry(source::describe);
    Instant started = Instant.ofEpochMilli(cluster.getTimeMillis());
    BackupId id = BackupId.startedAt(started);
    Manifest.Builder manifest =
        Manifest.newBuilder()
            .setStartedMillis(started.toEpochMilli())
            .setScheduledMillis(scheduled.orElse(Instant.EPOCH).toEpochMilli())
            .setCluster(cluster);
    try (RepositoryLock lock = RepositoryLock.shared(repository.storage())) {
      Problems problems = new Problems();
      for (PartitionBackup.Result saved : savePartitions(cluster.getPartitions(), isFull)) {
        manifest
            .addPartitions(saved.root())
            .setMessages(manifest.getMessages() + saved.messages())
            .setMessageBytes(manifest.getMessageBytes() + saved.messageBytes())
            .setWrittenBytes(manifest.getWrittenBytes() + saved.writtenBytes());
        problems.addAll(saved.problems());
      }
      manifest
          .setSkipped(problems.count())
          .addAllProblems(problems.descriptions())
          .setFinishedMillis(started.plusNanos(System.nanoTime() - begun).toEpochMilli());
      lock.requireHeld();
      repository.writeManifest(id, manifest.build());
      repository.deleteCheckpoints();
    }
    if (manifest.getSkipped() == 0) {
      recordSuccess(started);
    }
    return BackupSummary.of(id, manifest.build());
  }

  private List<PartitionBackup.Result> savePartitions(int partitions, boolean isFull) {
    Map<Integer, PartitionSnapshot> snapshots = new ConcurrentHashMap<>();
    try {
      progress.begin("reading metadata", 0);
      LongAdder total = new LongAdder();
      PartitionWorkers.run(
          partitions,
          partition -> {
            snapshots.put(partition, PartitionSnapshot.take(source, partition, scratchDirectory));
            total.add(snapshots.get(partition).contentBytes());
          });
      progress.begin("copying mail", total.sum());
      Optional<Manifest> last = isFull ? Optional.empty() : lastManifest(partitions);
      BackupRun run =
          new BackupRun(
              source,
              repository,
              new ConcurrentHashMap<>(repository.packSizes()),
              scratchDirectory,
              progress);
      return PartitionWorkers.map(
          partitions,
          partition ->
              new PartitionBackup(run, partition)
                  .save(
                      snapshots.get(partition),
                      isFull ? PartitionIndex.getDefaultInstance() : previous(last, partition)));
    } finally {
      snapshots.values().forEach(PartitionSnapshot::close);
    }
  }

  private Optional<Manifest> lastManifest(int partitions) {
    return Lists.reverse(repository.backups()).stream()
        .flatMap(id -> unlessDamaged(() -> Optional.of(repository.manifest(id))).stream())
        .filter(manifest -> manifest.getPartitionsCount() == partitions)
        .findFirst();
  }

  private PartitionIndex previous(Optional<Manifest> last, int partition) {
    try (PackReader reader = new PackReader(repository)) {
      return unlessDamaged(() -> repository.checkpoint(partition))
          .or(
              () ->
                  unlessDamaged(
                      () ->
                          last.map(
                              m ->
                                  reader.readPage(
                                      m.getPartitions(partition), PartitionIndex.parser()))))
          .orElse(PartitionIndex.getDefaultInstance());
    }
  }

  /** Damage in an earlier backup only means that more is copied. */
  private static <T> Optional<T> unlessDamaged(Supplier<Optional<T>> reading) {
    try {
      return reading.get();
    } catch (DamagedBackupException e) {
      return Optional.empty();
    }
  }

  private void recordSuccess(Instant started) {
    try {
      source.recordSuccess(started);
    } catch (Refusal | BackupException e) {
      LOG.warn(
          "The backup is complete, but the cluster's metrics do not show it: {}", e.getMessage());
    }
  }
}
