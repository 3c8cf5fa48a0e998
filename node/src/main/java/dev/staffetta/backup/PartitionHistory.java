package dev.staffetta.backup;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.math.IntMath;
import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.BackupGaps;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.format.TableCursor;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.proto.TableRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A family of partitions in several backups: one partition and those that were split off from it,
 * which share most of their blobs. Walking them together visits each blob once, with one page of
 * each saved partition in memory. Not thread-safe.
 */
final class PartitionHistory {
  private final PackReader reader;
  private final BiConsumer<Collection<SavedPartition>, DamagedBackupException> onDamage;
  private final Map<SavedPartition, PageRef> roots = new LinkedHashMap<>();
  private final Map<SavedPartition, PartitionIndex> indexes = new LinkedHashMap<>();
  private final Interner<PageRef> distinctPages = Interners.newStrongInterner();

  /** One partition of one backup. */
  record SavedPartition(BackupId backup, int number) {}

  private record Position(SavedPartition partition, TableCursor cursor) {}

  /** Reads the indexes. What is damaged is reported, and skipped if {@code onDamage} returns. */
  PartitionHistory(
      Map<BackupId, Manifest> backups,
      int family,
      PackReader reader,
      BiConsumer<Collection<SavedPartition>, DamagedBackupException> onDamage) {
    this.reader = reader;
    this.onDamage = onDamage;
    int families = families(backups);
    backups.forEach(
        (id, manifest) -> {
          for (int number = family; number < manifest.getPartitionsCount(); number += families) {
            add(new SavedPartition(id, number), manifest.getPartitions(number));
          }
        });
  }

  /** The number of families. Partitions whose numbers are equal modulo it form one family. */
  static int families(Map<BackupId, Manifest> backups) {
    return backups.values().stream()
        .mapToInt(backup -> Layouts.of(backup).initial())
        .reduce(0, IntMath::gcd);
  }

  Map<SavedPartition, PartitionIndex> indexes() {
    return indexes;
  }

  /** Every page and index, with the partitions that use it. */
  Map<PageRef, List<SavedPartition>> pages() {
    Map<PageRef, List<SavedPartition>> pages = new LinkedHashMap<>();
    indexes.forEach(
        (id, index) ->
            Stream.of(
                    index.getContentsList(),
                    index.getRecordsList(),
                    index.getMailboxesList(),
                    List.of(roots.get(id)))
                .flatMap(List::stream)
                .forEach(page -> pages.computeIfAbsent(page, same -> new ArrayList<>()).add(id)));
    return pages;
  }

  /**
   * Visits each distinct row of the tables of contents in id order, with the partitions that
   * contain it.
   */
  void forEachContent(BiConsumer<TableRow, List<SavedPartition>> visitor) {
    NavigableMap<ByteString, List<Position>> byNextKey = new TreeMap<>(TableCursor.ORDER);
    indexes.forEach(
        (id, index) ->
            enqueue(new Position(id, new TableCursor(reader, index.getContentsList())), byNextKey));
    while (!byNextKey.isEmpty()) {
      Map.Entry<ByteString, List<Position>> lowest = byNextKey.pollFirstEntry();
      Map<TableRow, List<SavedPartition>> versions = new LinkedHashMap<>();
      for (Position position : lowest.getValue()) {
        TableRow row = position.cursor().next(lowest.getKey()).orElseThrow();
        versions.computeIfAbsent(row, same -> new ArrayList<>()).add(position.partition());
        enqueue(position, byNextKey);
      }
      versions.forEach(visitor);
    }
  }

  private void add(SavedPartition partition, PageRef root) {
    if (BackupGaps.isAbsent(root)) {
      return;
    }
    try {
      indexes.put(partition, withSharedPages(reader.readPage(root, PartitionIndex.parser())));
      roots.put(partition, root);
    } catch (DamagedBackupException e) {
      onDamage.accept(List.of(partition), e);
    }
  }

  /** Most pages are in many backups. All is copied, since a parsed field keeps its whole input. */
  private PartitionIndex withSharedPages(PartitionIndex index) {
    PartitionIndex withoutPages =
        index.toBuilder().clearContents().clearRecords().clearMailboxes().build();
    return Protos.parse(PartitionIndex.parser(), withoutPages.toByteString()).toBuilder()
        .addAllContents(shared(index.getContentsList()))
        .addAllRecords(shared(index.getRecordsList()))
        .addAllMailboxes(shared(index.getMailboxesList()))
        .build();
  }

  private List<PageRef> shared(List<PageRef> pages) {
    return pages.stream()
        .map(page -> distinctPages.intern(Protos.parse(PageRef.parser(), page.toByteString())))
        .toList();
  }

  private void enqueue(Position position, Map<ByteString, List<Position>> byNextKey) {
    while (true) {
      try {
        position
            .cursor()
            .peek()
            .ifPresent(
                row ->
                    byNextKey
                        .computeIfAbsent(row.getKey(), key -> new ArrayList<>())
                        .add(position));
        return;
      } catch (DamagedBackupException e) {
        onDamage.accept(List.of(position.partition()), e);
      }
    }
  }
}
