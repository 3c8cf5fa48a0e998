package dev.staffetta.backup;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.PackReader;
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
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * One partition in several backups, which share most of their blobs. Walking them together visits
 * each blob once, with one page of each backup in memory. For one thread.
 */
final class PartitionHistory {
  private final PackReader reader;
  private final BiConsumer<Collection<BackupId>, DamagedBackupException> onDamage;
  private final Map<BackupId, PageRef> roots = new TreeMap<>();
  private final Map<BackupId, PartitionIndex> indexes = new TreeMap<>();

  /** Reads the indexes. What is damaged is reported, and skipped if {@code onDamage} returns. */
  PartitionHistory(
      Map<BackupId, Manifest> backups,
      int partition,
      PackReader reader,
      BiConsumer<Collection<BackupId>, DamagedBackupException> onDamage) {
    this.reader = reader;
    this.onDamage = onDamage;
    backups.forEach(
        (id, manifest) -> {
          try {
            if (partition < manifest.getPartitionsCount()) {
              indexes.put(
                  id, reader.readPage(manifest.getPartitions(partition), PartitionIndex.parser()));
              roots.put(id, manifest.getPartitions(partition));
            }
          } catch (DamagedBackupException e) {
            onDamage.accept(List.of(id), e);
          }
        });
  }

  /** The most partitions that any of the backups has. */
  static int partitions(Map<BackupId, Manifest> backups) {
    return backups.values().stream().mapToInt(Manifest::getPartitionsCount).max().orElse(0);
  }

  Map<BackupId, PartitionIndex> indexes() {
    return indexes;
  }

  /** Every page and index, with the backups that use it. */
  Map<PageRef, List<BackupId>> pages() {
    Map<PageRef, List<BackupId>> pages = new LinkedHashMap<>();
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
   * Visits each distinct row of the tables of contents in id order, with the backups that have it.
   */
  void forEachContent(BiConsumer<TableRow, List<BackupId>> visitor) {
    Map<BackupId, TableCursor> cursors = new TreeMap<>();
    indexes.forEach(
        (id, index) -> cursors.put(id, new TableCursor(reader, index.getContentsList())));
    while (true) {
      Optional<ByteString> lowest =
          cursors.entrySet().stream()
              .flatMap(cursor -> peek(cursor.getKey(), cursor.getValue()).stream())
              .map(TableRow::getKey)
              .min(TableCursor.ORDER);
      if (lowest.isEmpty()) {
        return;
      }
      Map<TableRow, List<BackupId>> versions = new LinkedHashMap<>();
      cursors.forEach(
          (id, cursor) ->
              cursor
                  .next(lowest.get())
                  .ifPresent(
                      row -> versions.computeIfAbsent(row, same -> new ArrayList<>()).add(id)));
      versions.forEach(visitor);
    }
  }

  private Optional<TableRow> peek(BackupId id, TableCursor cursor) {
    while (true) {
      try {
        return cursor.peek();
      } catch (DamagedBackupException e) {
        onDamage.accept(List.of(id), e);
      }
    }
  }
}
