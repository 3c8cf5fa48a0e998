package dev.staffetta.backup;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.PartitionHistory.SavedPartition;
import dev.staffetta.backup.format.BackupChronology;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.PackWriter;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.format.RepositoryLock;
import dev.staffetta.backup.format.SiteHistory;
import dev.staffetta.backup.format.SiteMarks;
import dev.staffetta.backup.format.TableWriter;
import dev.staffetta.backup.points.ShipmentRetention;
import dev.staffetta.backup.proto.BlobLocation;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.proto.SavedContent;
import dev.staffetta.backup.proto.TableRow;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.backup.storage.ObjectStorage.OldVersions;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Removes backups and old shipments, and frees their space. Packs that no remaining backup uses are
 * deleted, and those with too much unused space are rewritten.
 *
 * <p>Nothing is deleted while a manifest refers to it: new packs are written first, then manifests
 * are replaced one by one, and old packs go last. A killed run leaves every backup intact.
 */
public final class BackupPruner {
  /** The default percentage of a pack that may be unused before it is rewritten. */
  public static final int DEFAULT_MAX_UNUSED_PERCENT = 10;

  private final Repository repository;
  private final Progress progress;
  private final Clock clock;

  /**
   * What was done, as {@code --json} prints it.
   *
   * @param freedBytes in a dry run, an estimate
   * @param warning why a versioned bucket still keeps what was deleted
   */
  public record Result(
      List<String> removed,
      List<String> kept,
      long freedBytes,
      long remainingBytes,
      Optional<String> warning,
      long removedShipments) {}

  public BackupPruner(Repository repository, Progress progress) {
    this(repository, progress, Clock.systemUTC());
  }

  BackupPruner(Repository repository, Progress progress, Clock clock) {
    this.clock = clock;
    this.repository = repository;
    this.progress = progress;
  }

  public Result prune(RetentionPolicy policy, int maxUnusedPercent, boolean isDryRun) {
    try (RepositoryLock lock = RepositoryLock.exclusive(repository.storage())) {
      List<BackupId> all = repository.backups();
      Map<BackupId, Manifest> kept = new TreeMap<>();
      progress.begin("listing shipments", 0);
      ShipmentRetention shipments =
          ShipmentRetention.plan(repository, clock.instant().minus(lock.clockLead()), progress);
      select(policy, all).forEach(id -> kept.put(id, repository.manifest(id)));
      all.stream()
          .filter(shipments.neededBackups()::contains)
          .forEach(id -> kept.computeIfAbsent(id, repository::manifest));
      List<BackupId> removed = all.stream().filter(id -> !kept.containsKey(id)).toList();
      progress.begin("finding unused data", 0);
      Map<Long, Long> sizes = repository.packSizes();
      Map<Long, Long> used = usedBytes(kept);
      Set<Long> sparsePacks =
          sizes.keySet().stream()
              .filter(used::containsKey)
              .filter(
                  pack ->
                      (sizes.get(pack) - used.get(pack)) * 100 > sizes.get(pack) * maxUnusedPercent)
              .collect(Collectors.toSet());
      long bytesToMove = sparsePacks.stream().mapToLong(used::get).sum();
      long remaining =
          bytesToMove
              + sizes.keySet().stream()
                  .filter(pack -> used.containsKey(pack) && !sparsePacks.contains(pack))
                  .mapToLong(sizes::get)
                  .sum();
      OldVersions versions = OldVersions.NONE;
      if (!isDryRun) {
        lock.requireHeld();
        shipments.deleteExpired(lock);
        removed.forEach(repository::deleteManifest);
        repository.deleteCheckpoints();
        repository.storage().deleteAbandonedUploads();
        // Delete first, so that a full destination has room for the rewriting.
        deleteUnused(sizes.keySet(), used, lock);
        if (!sparsePacks.isEmpty()) {
          progress.begin("rewriting packs", bytesToMove);
          rewrite(kept, sparsePacks, lock);
          used.clear();
          used.putAll(usedBytes(kept));
          deleteUnused(repository.packSizes().keySet(), used, lock);
        }
        remaining = total(repository.packSizes());
        lock.requireHeld();
        progress.begin("erasing old versions", 0);
        versions = repository.eraseOldVersions(used.keySet(), () -> progress.advance(0));
      }
      return new Result(
          removed.stream().map(BackupId::text).toList(),
          kept.keySet().stream().map(BackupId::text).toList(),
          Math.max(
              0,
              versions.erasedBytes() + versions.retainedBytes() == 0 && !versions.areUnlisted()
                  ? total(sizes) - remaining + shipments.expiredBytes()
                  : versions.erasedBytes() - bytesToMove),
          remaining + shipments.remainingBytes(),
          warning(versions),
          shipments.expiredShipments());
    } catch (DamagedBackupException e) {
      throw new BackupException(
          e.getMessage()
              + ", so it is unknown which data is still needed; delete the backups that 'staffetta backup verify' names",
          e);
    }
  }

  /**
   * Backups dated in the future are kept, and do not count against the policy. It is also applied
   * to the complete backups alone, so that those with gaps, or of an old primary, do not displace
   * them.
   */
  private Set<BackupId> select(RetentionPolicy policy, List<BackupId> all) {
    Instant now = clock.instant();
    Map<Boolean, List<BackupId>> byIsInFuture =
        all.stream().collect(Collectors.partitioningBy(id -> BackupChronology.isInFuture(id, now)));
    List<BackupId> past = byIsInFuture.get(false);
    SiteHistory sites = new SiteMarks(repository).read();
    Set<BackupId> selected = policy.select(past);
    selected.addAll(policy.select(past.stream().filter(id -> isComplete(id, sites)).toList()));
    selected.addAll(byIsInFuture.get(true));
    BackupChronology.newest(repository, now).ifPresent(selected::add);
    return selected;
  }

  private boolean isComplete(BackupId id, SiteHistory sites) {
    return BackupChronology.intactManifest(repository, id)
        .filter(manifest -> manifest.getGapsCount() > 0 || sites.isAbandoned(manifest))
        .isEmpty();
  }

  private static Optional<String> warning(OldVersions versions) {
    String error = versions.refusal().map(" Last error: "::concat).orElse("");
    if (versions.areUnlisted()) {
      return Optional.of(
          "The bucket is versioned and still keeps the deleted objects. Allow s3:ListBucketVersions"
              + " and s3:DeleteObjectVersion, or add a lifecycle rule for noncurrent versions."
              + error);
    }
    return versions.retainedBytes() == 0
        ? Optional.empty()
        : Optional.of(
            ("The bucket still keeps %d bytes of deleted objects: they are under Object Lock, or"
                    + " s3:DeleteObjectVersion is not allowed. The next prune tries again.%s")
                .formatted(versions.retainedBytes(), error));
  }

  private static long total(Map<Long, Long> sizes) {
    return sizes.values().stream().mapToLong(size -> size).sum();
  }

  private Map<Long, Long> usedBytes(Map<BackupId, Manifest> backups) {
    Map<Long, Long> used = new ConcurrentHashMap<>();
    Consumer<BlobLocation> count =
        blob -> {
          used.merge(blob.getPack(), blob.getLength(), Long::sum);
          progress.advance(0);
        };
    PartitionWorkers.run(
        PartitionHistory.families(backups),
        family -> {
          try (PackReader reader = new PackReader(repository)) {
            PartitionHistory history = history(backups, family, reader);
            history.pages().keySet().forEach(page -> count.accept(page.getLocation()));
            history.forEachContent(
                (row, referrers) -> count.accept(Protos.content(row).getLocation()));
          }
        });
    return used;
  }

  private void deleteUnused(Set<Long> packs, Map<Long, Long> used, RepositoryLock lock) {
    for (long pack : packs) {
      if (!used.containsKey(pack)) {
        lock.requireHeld();
        repository.deletePack(pack);
        progress.advance(0);
      }
    }
  }

  /** Copies the live blobs of {@code packs} to new packs, and updates {@code backups}. */
  private void rewrite(Map<BackupId, Manifest> backups, Set<Long> packs, RepositoryLock lock) {
    Map<SavedPartition, PageRef> roots = new HashMap<>();
    PartitionWorkers.map(
            PartitionHistory.families(backups), family -> rewrite(backups, family, packs))
        .forEach(roots::putAll);
    backups.replaceAll(
        (id, before) -> {
          Manifest.Builder after = before.toBuilder();
          for (int partition = 0; partition < before.getPartitionsCount(); partition++) {
            after.setPartitions(
                partition,
                roots.getOrDefault(
                    new SavedPartition(id, partition), before.getPartitions(partition)));
          }
          lock.requireHeld();
          repository.writeManifest(id, after.build());
          return after.build();
        });
  }

  private Map<SavedPartition, PageRef> rewrite(
      Map<BackupId, Manifest> backups, int family, Set<Long> packs) {
    try (PackReader reader = new PackReader(repository);
        PackWriter writer = new PackWriter(repository)) {
      UnaryOperator<BlobLocation> move =
          blob -> packs.contains(blob.getPack()) ? move(blob, reader, writer) : blob;
      PartitionHistory history = history(backups, family, reader);
      history.pages().keySet().stream()
          .filter(page -> !packs.contains(page.getLocation().getPack()))
          .forEach(writer::reuse);
      Map<SavedPartition, TableWriter> tables = new HashMap<>();
      history.indexes().keySet().forEach(id -> tables.put(id, new TableWriter(writer)));
      history.forEachContent(
          (row, referrers) -> {
            SavedContent.Builder content = Protos.content(row).toBuilder();
            if (content.hasLocation()) {
              content.setLocation(move.apply(content.getLocation()));
            }
            TableRow moved = Protos.row(row.getKey(), content.build().toByteString());
            referrers.forEach(id -> tables.get(id).add(moved));
          });
      Map<BlobLocation, BlobLocation> movedPages = new HashMap<>();
      UnaryOperator<PageRef> movePage =
          page ->
              page.toBuilder()
                  .setLocation(movedPages.computeIfAbsent(page.getLocation(), move))
                  .build();
      Map<SavedPartition, PageRef> roots = new HashMap<>();
      history
          .indexes()
          .forEach(
              (id, before) -> {
                PartitionIndex.Builder after =
                    before.toBuilder()
                        .clearContents()
                        .clearRecords()
                        .clearMailboxes()
                        .addAllContents(tables.get(id).flush());
                before.getRecordsList().stream().map(movePage).forEach(after::addRecords);
                before.getMailboxesList().stream().map(movePage).forEach(after::addMailboxes);
                roots.put(id, writer.writePage(after.build(), ByteString.EMPTY));
              });
      writer.commit();
      return roots;
    }
  }

  private BlobLocation move(BlobLocation blob, PackReader reader, PackWriter writer) {
    writer.commitIfFull();
    progress.advance(blob.getLength());
    return reader.copy(blob, writer);
  }

  private static PartitionHistory history(
      Map<BackupId, Manifest> backups, int family, PackReader reader) {
    return new PartitionHistory(
        backups,
        family,
        reader,
        (referrers, damage) -> {
          throw damage;
        });
  }
}
