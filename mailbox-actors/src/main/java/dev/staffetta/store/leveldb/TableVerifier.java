package dev.staffetta.store.leveldb;

import dev.staffetta.store.throttle.Throttle;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Verifies the checksums that a scan does not. The embedded library ignores those of the tables'
 * indexes, the system's checks them only when it opens a table, and the Java port ignores all. The
 * database may be open.
 */
final class TableVerifier {
  /** About the size of a table's index. */
  private static final int INDEX_BYTES = 32 << 10;

  private TableVerifier() {}

  /** Throws {@link DamagedReplicaException} at the first damaged table. */
  static void verify(Path directory, LevelDbLibrary library, Throttle throttle) throws IOException {

    for (LevelDbManifest.Table table : LevelDbManifest.current(directory).orElseThrow().tables()) {
      Path file = LevelDbFiles.table(directory, table.number());
      throttle.acquire(INDEX_BYTES);
      try (TableReader reader = new TableReader(file)) {
        if (library == LevelDbLibrary.JAVA) {
          reader.verifyBlocks(throttle);
        }
      } catch (FileNotFoundException e) {
        // A compaction may have replaced the table. The library itself notices a lost one.
        if (Files.exists(file)) {
          throw e;
        }
      }
    }
  }
}
