package dev.staffetta.store.leveldb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.InternalKeyComparator;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.table.BytewiseComparator;
import org.iq80.leveldb.util.Slices;

/**
 * The files of a database, according to the complete records of its manifest.
 *
 * @param log the number of the oldest write-ahead log that is not yet in a table
 * @param size the offset after the last complete record
 */
record LevelDbManifest(List<Table> tables, OptionalLong log, long size) {
  record Table(long number, int level, InternalKey firstKey, InternalKey lastKey) {
    boolean mayContain(byte[] key) {
      return Arrays.compareUnsigned(firstKey.getUserKey().getBytes(), key) <= 0
          && Arrays.compareUnsigned(key, lastKey.getUserKey().getBytes()) <= 0;
    }
  }

  /** The manifest in use; empty if the database does not exist yet. */
  static Optional<LevelDbManifest> current(Path directory) throws IOException {
    Optional<String> name = LevelDbFiles.manifestName(directory);
    return name.isEmpty() ? Optional.empty() : Optional.of(read(directory.resolve(name.get())));
  }

  static LevelDbManifest read(Path manifest) throws IOException {
    Map<Long, Table> tables = new HashMap<>();
    OptionalLong log = OptionalLong.empty();
    try (LevelDbLogReader reader = new LevelDbLogReader(manifest)) {
      for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
        VersionEdit edit = new VersionEdit(Slices.wrappedBuffer(record.get()));
        // In this order: a table that moves to the next level is both deleted and added.
        edit.getDeletedFiles().values().forEach(tables::remove);
        edit.getNewFiles()
            .forEach(
                (level, file) ->
                    tables.put(
                        file.getNumber(),
                        new Table(file.getNumber(), level, file.getSmallest(), file.getLargest())));
        if (edit.getLogNumber() != null) {
          log = OptionalLong.of(edit.getLogNumber());
        }
      }
      return new LevelDbManifest(List.copyOf(tables.values()), log, reader.position());
    }
  }

  /**
   * The tables as sorted runs, in the order in which a lookup searches them: each table of level 0,
   * newest first, and then each further level.
   */
  List<List<Table>> sortedRuns() {
    List<List<Table>> runs = new ArrayList<>();
    tables.stream()
        .filter(table -> table.level() == 0)
        .sorted(Comparator.comparingLong(Table::number).reversed())
        .forEach(table -> runs.add(List.of(table)));
    runs.addAll(
        tables.stream()
            .filter(table -> table.level() > 0)
            .sorted(
                Comparator.comparing(
                    Table::firstKey, new InternalKeyComparator(new BytewiseComparator())))
            .collect(Collectors.groupingBy(Table::level, TreeMap::new, Collectors.toList()))
            .values());
    return runs;
  }

  /**
   * Whether the directory has all the files that this manifest lists. If so, nothing is lost
   * without the later records, because LevelDB deletes what a record replaces only once that record
   * is on disk.
   */
  boolean hasAllFilesIn(Path directory) {
    return hasLogIn(directory)
        && tables.stream()
            .allMatch(table -> Files.exists(LevelDbFiles.table(directory, table.number())));
  }

  boolean hasLogIn(Path directory) {
    return log.isPresent() && Files.exists(LevelDbFiles.log(directory, log.getAsLong()));
  }

  /** The logs that LevelDB replays when it opens, oldest first. */
  List<Path> liveLogsIn(Path directory) throws IOException {
    return LevelDbFiles.logs(directory).stream()
        .filter(file -> LevelDbFiles.number(file) >= log.orElse(0))
        .toList();
  }
}
