package dev.staffetta.store.leveldb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.LogWriter;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;

/** Edits the manifest of a closed database. */
final class TestManifests {
  static final int LAST_LEVEL = 6;

  private TestManifests() {}

  private static void append(Path directory, VersionEdit edit) throws IOException {
    List<byte[]> records = records(directory);
    LogWriter writer = new FileChannelLogWriter(manifest(directory).toFile(), 0);
    for (byte[] record : records) {
      writer.addRecord(Slices.wrappedBuffer(record), false);
    }
    writer.addRecord(edit.encode(), false);
    writer.close();
  }

  /**
   * Moves all tables below level 0 one level down, if there is room. LevelDB has fixed sizes for
   * its levels, and by itself reaches the last one only after 100 GB.
   *
   * @return the levels that had tables since the database was last opened
   */
  static Set<Integer> pushLevelsDown(Path directory) throws IOException {
    return moveDown(directory, number -> true);
  }

  /** Moves one table one level down. */
  static void moveDown(Path directory, long table) throws IOException {
    moveDown(directory, number -> number == table);
  }

  private static Set<Integer> moveDown(Path directory, LongPredicate isMoved) throws IOException {
    Set<Integer> used = new HashSet<>();
    Map<Long, Map.Entry<Integer, FileMetaData>> tables = new HashMap<>();
    for (byte[] record : records(directory)) {
      VersionEdit edit = new VersionEdit(Slices.wrappedBuffer(record));
      edit.getDeletedFiles().values().forEach(tables::remove);
      edit.getNewFiles()
          .entries()
          .forEach(table -> tables.put(table.getValue().getNumber(), table));
      used.addAll(edit.getNewFiles().keySet());
    }
    if (!used.contains(LAST_LEVEL)) {
      VersionEdit edit = new VersionEdit();
      tables.forEach(
          (number, table) -> {
            if (table.getKey() > 0 && isMoved.test(number)) {
              edit.deleteFile(table.getKey(), number);
              edit.addFile(table.getKey() + 1, table.getValue());
            }
          });
      append(directory, edit);
    }
    return used;
  }

  private static List<byte[]> records(Path directory) throws IOException {
    List<byte[]> records = new ArrayList<>();
    try (LevelDbLogReader reader = new LevelDbLogReader(manifest(directory))) {
      for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
        records.add(record.get());
      }
    }
    return records;
  }

  private static Path manifest(Path directory) throws IOException {
    return directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
  }
}
