package dev.staffetta.backup.restore;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.staffetta.backup.PartitionWorkers;
import dev.staffetta.backup.Problems;
import dev.staffetta.backup.Progress;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.RecordTable;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.config.Settings;
import dev.staffetta.domain.SavedDomain;
import dev.staffetta.store.Store;
import dev.staffetta.store.StoreBuilder;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.identity.ClusterLineage;
import dev.staffetta.store.link.TransportSecurity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Restores a whole backup as the first node of a new cluster, which other nodes then join.
 *
 * <p>The store is built in a staging directory and moved into place at the end, so a restore that
 * fails or is killed leaves no store. The new cluster has a new name, so that no old node mistakes
 * it for its own, and a new epoch, so that no UID or JMAP state is given out twice (decision 0088).
 */
public final class ClusterRestorer {
  /** The name of the staging directory, inside the node's directory. */
  public static final String UNFINISHED = "store.restoring";

  private final Repository repository;
  private final Manifest manifest;
  private final boolean skipsDamaged;
  private final Progress progress;

  /** What the workers share. */
  record Job(
      Manifest manifest, Store store, boolean skipsDamaged, Progress progress, Problems problems) {}

  /**
   * With {@code skipsDamaged}, a damaged message is replaced by a notice instead of failing the
   * restore.
   */
  public ClusterRestorer(
      Repository repository, Manifest manifest, boolean skipsDamaged, Progress progress) {
    this.repository = repository;
    this.manifest = manifest;
    this.skipsDamaged = skipsDamaged;
    this.progress = progress;
  }

  /** The backup's domains whose first DKIM key had not been generated yet. */
  public List<String> domainsWithoutDkimKey() {
    try (PackReader packs = new PackReader(repository)) {
      return manifest.getPartitionsList().stream()
          .map(root -> packs.readPage(root, PartitionIndex.parser()).getRecordsList())
          .flatMap(pages -> SavedDomain.waitingForDkimKey(RecordTable.of(packs, pages)).stream())
          .sorted()
          .toList();
    }
  }

  /**
   * Restores into the directory of a node that has no store. The caller holds its lock.
   *
   * @param partitions the partition count of the new cluster
   * @return the messages that were replaced by a notice
   */
  public Problems restore(
      Settings settings, int partitions, Optional<? extends TransportSecurity> security) {
    Path stagingDirectory = settings.node().directory().resolve(UNFINISHED);
    Problems problems = new Problems();
    try {
      delete(stagingDirectory);
      try {
        buildStore(stagingDirectory, settings, partitions, security, problems);
        Files.move(
            stagingDirectory,
            stagingDirectory.resolveSibling("store"),
            StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(settings.node().directory())) {
          directory.force(true);
        }
      } finally {
        delete(stagingDirectory);
      }
    } catch (IOException e) {
      throw BackupException.cannot("write to " + stagingDirectory, e);
    } catch (StoreException e) {
      throw new BackupException("cannot create the store: " + e.getMessage(), e);
    }
    return problems;
  }

  private void buildStore(
      Path directory,
      Settings settings,
      int partitions,
      Optional<? extends TransportSecurity> security,
      Problems problems) {
    ExecutorService readers = Executors.newFixedThreadPool(2);
    StoreBuilder builder =
        Store.at(directory, settings.store().withPartitions(partitions), readers)
            .node(settings.node().name())
            .cluster(newClusterName(settings));
    security.ifPresent(builder::transport);
    progress.begin("creating the store", 0);
    try (Store store = builder.open()) {
      progress.begin("restoring", manifest.getMessageBytes());
      Job job = new Job(manifest, store, skipsDamaged, progress, problems);
      PartitionWorkers.run(
          manifest.getPartitionsCount(),
          partition -> {
            try (PackReader packs = new PackReader(repository)) {
              new PartitionRestorer(job, partition, packs).restore();
            }
          });
    } finally {
      readers.shutdownNow();
    }
  }

  /** The new epoch is later than the old cluster's and every backup, even if the clock is wrong. */
  private String newClusterName(Settings settings) {
    Instant now =
        Stream.concat(Stream.of(Instant.now()), repository.backups().stream().map(BackupId::time))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    String configured = ClusterLineage.of(settings.store().cluster()).name();
    String name = configured.isEmpty() ? UUID.randomUUID().toString() : configured;
    return new ClusterLineage(name, ClusterLineage.of(manifest.getCluster().getName()).recovery())
        .recovered(now)
        .toString();
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
