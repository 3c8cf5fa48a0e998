package dev.staffetta.backup;

import dev.staffetta.backup.format.BackupChronology;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.format.RepositoryLock;
import dev.staffetta.backup.proto.ClusterDescription;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.source.BackupSource;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.keys.PartitionLayout;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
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

  private static final int MAX_ATTEMPTS = 5;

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
   * Creates the backup, and blocks until it is complete.
   *
   * @param isFull copy everything again, reusing nothing in the destination
   * @param scheduled the scheduled time; empty for a manual backup
   */
  public BackupSummary create(boolean isFull, Optional<Instant> scheduled) {
    long startNanos = System.nanoTime();
    ClusterDescription cluster = Blocking.retry(source::describe);
    Instant started = Instant.ofEpochMilli(cluster.getTimeMillis());
    BackupId id = BackupId.startedAt(started);
    Manifest.Builder manifest =
        Manifest.newBuilder()
            .setStartedMillis(started.toEpochMilli())
            .setScheduledMillis(scheduled.orElse(Instant.EPOCH).toEpochMilli());
    try (RepositoryLock lock = RepositoryLock.shared(repository.storage())) {
      manifest.setOrder(BackupChronology.orderOf(id, repository));
      Problems problems = new Problems();
      for (PartitionBackup.Result saved : savePartitions(Layouts.of(cluster), isFull, manifest)) {
        manifest
            .addPartitions(saved.root())
            .setMessages(manifest.getMessages() + saved.messages())
            .setMessageBytes(manifest.getMessageBytes() + saved.messageBytes())
            .setWrittenBytes(manifest.getWrittenBytes() + saved.writtenBytes());
        problems.addAll(saved.problems());
      }
      manifest
          .setCluster(cluster.toBuilder().setPartitions(manifest.getPartitionsCount()))
          .setSkipped(problems.count())
          .addAllProblems(problems.descriptions())
          .setFinishedMillis(started.plusNanos(System.nanoTime() - startNanos).toEpochMilli());
      lock.requireHeld();
      repository.writeManifest(id, manifest.build());
      deleteCheckpoints();
    }
    if (manifest.getSkipped() == 0) {
      recordSuccess(started);
    }
    return BackupSummary.of(id, manifest.build());
  }

  /** Starts over after a partition split or DKIM key generation, reusing checkpointed data. */
  private List<PartitionBackup.Result> savePartitions(
      PartitionLayout initialLayout, boolean isFull, Manifest.Builder manifest) {
    boolean hasGeneratedKeys = false;
    for (int attempt = 1; ; attempt++) {
      progress.begin("reading metadata", 0);
      try (ClusterSnapshot snapshot =
          ClusterSnapshot.take(source, initialLayout, scratchDirectory)) {
        List<String> domainsWithoutKey = InitialKeyGenerator.waitingDomains(snapshot);
        if (domainsWithoutKey.isEmpty() || hasGeneratedKeys) {
          manifest.setDomainsWithoutDkimKey(domainsWithoutKey.size());
          return save(snapshot, isFull);
        }
        progress.begin("generating DKIM keys", 0);
        InitialKeyGenerator.generate(source, domainsWithoutKey);
        hasGeneratedKeys = true;
      } catch (LayoutChangedException e) {
        if (attempt >= MAX_ATTEMPTS) {
          throw new BackupException(e.getMessage() + "; run the command again to resume", e);
        }
      }
    }
  }

  private List<PartitionBackup.Result> save(ClusterSnapshot snapshot, boolean isFull) {
    progress.begin("copying mail", snapshot.contentBytes());
    PartitionLayout layout = snapshot.layout();
    IntFunction<List<PartitionIndex>> earlier =
        isFull ? partition -> List.of() : EarlierIndexes.read(repository, layout)::of;
    BackupRun run =
        new BackupRun(
            source,
            layout.count(),
            repository,
            new ConcurrentHashMap<>(repository.packSizes()),
            scratchDirectory,
            progress);
    return PartitionWorkers.map(
        layout.count(),
        partition ->
            new PartitionBackup(run, partition)
                .save(snapshot.of(partition), earlier.apply(partition)));
  }

  /** The backup is complete even where the destination allows no deletions. */
  private void deleteCheckpoints() {
    try {
      repository.deleteCheckpoints();
    } catch (BackupException e) {
      LOG.warn("The checkpoints stay until the next prune: {}", e.getMessage());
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
