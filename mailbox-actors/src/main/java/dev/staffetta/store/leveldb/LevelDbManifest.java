package dev.staffetta.store.leveldb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;

/**
 * The files of a database, according to the complete records of its manifest.
 *
 * @param log the number of the oldest write-ahead log that is not yet in a table
 * @param size the offset after the last complete record
 */
record LevelDbManifest(Set<Long> tables, OptionalLong log, long size) {
  static LevelDbManifest read(Path manifest) throws IOException {
    Set<Long> tables = new HashSet<>();
    OptionalLong log = OptionalLong.empty();
    try (LevelDbLogReader reader = new LevelDbLogReader(manifest)) {
      for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
        VersionEdit edit = new VersionEdit(Slices.wrappedBuffer(record.get()));
        // In this order: a table that moves to the next level is both deleted and added.
        edit.getDeletedFiles().values().forEach(tables::remove);
        edit.getNewFiles().values().forEach(table -> tables.add(table.getNumber()));
        if (edit.getLogNumber() != null) {
          log = OptionalLong.of(edit.getLogNumber());
        }
      }
      return new LevelDbManifest(Set.copyOf(tables), log, reader.position());
    }
  }

  /**
   * Whether the directory has all the files that this manifest lists. If so, nothing is lost
   * without the later records, because LevelDB deletes what a record replaces only once that record
   * is on disk.
   */
  boolean hasAllFilesIn(Path directory) {
    return hasLogIn(directory)
        && tables.stream()
            .allMatch(table -> exists(directory, table, "sst") || exists(directory, table, "ldb"));
  }

  boolean hasLogIn(Path directory) {
    return log.isPresent() && exists(directory, log.getAsLong(), "log");
  }

  private static boolean exists(Path directory, long number, String suffix) {
    return Files.exists(directory.resolve(String.format(Locale.ROOT, "%06d.%s", number, suffix)));
  }
}
