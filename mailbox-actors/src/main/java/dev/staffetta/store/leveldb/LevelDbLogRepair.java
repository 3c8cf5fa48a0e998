package dev.staffetta.store.leveldb;

import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs LevelDB's write-ahead logs before LevelDB opens them. They hold the changes
 * that are not yet in a table, which the Raft log has too; so they are truncated at the first
 * incomplete record, as a crash leaves one, and the rest is replayed from the Raft log. LevelDB
 * itself would either refuse to open or, worse, skip what it cannot read and continue after it.
 *
 * <p>The manifest, which lists the tables, has the same format but cannot be restored from
 * anything. Its unreadable end counts as a torn write, whatever it looks like, if no record follows
 * and the files that the earlier records list are all there. Anything else is damage, and so is a
 * readable manifest that has lost its last records.
 */
final class LevelDbLogRepair {
  private static final Logger log = LoggerFactory.getLogger(LevelDbLogRepair.class);

  private LevelDbLogRepair() {}

  /**
   * Repairs a directory so that LevelDB can open it.
   *
   * @throws DamagedReplicaException if the manifest is damaged or missing
   */
  static void inspectAndRepair(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    Path current = directory.resolve(LevelDbFiles.CURRENT);
    if (Files.exists(current)) {
      restoreIfBlank(current);
      inspectManifest(directory, current);
    } else if (!LevelDbFiles.tables(directory).isEmpty()) {
      throw new DamagedReplicaException(current + " is missing");
    }
    List<Path> logs = LevelDbFiles.logs(directory);
    for (Path file : logs) {
      try (LevelDbLogReader reader = new LevelDbLogReader(file)) {
        reader.skipAll();
        if (!reader.endsCleanly()) {
          log.warn(
              "{} has an incomplete record at byte {}: truncating there, later writes are"
                  + " in the Raft log",
              file,
              reader.stoppedAt());
          discardFrom(logs, file, reader.position());
          return;
        }
      }
    }
  }

  /** Removes everything from an offset in one log on, including the later logs. */
  static void discardFrom(List<Path> logs, Path file, long offset) throws IOException {
    // Truncate last, so that after a crash in between the incomplete record is found again.
    for (int i = logs.size() - 1; i > logs.indexOf(file); i--) {
      Files.delete(logs.get(i));
    }
    LevelDbStore.force(file.getParent());
    truncate(file, offset);
  }

  /** Rewrites a blank CURRENT file, which the Java port renames into place without syncing it. */
  private static void restoreIfBlank(Path current) throws IOException {
    if (!Files.readString(current, StandardCharsets.ISO_8859_1).chars().allMatch(c -> c == 0)) {
      return;
    }
    Path directory = current.getParent();
    List<Path> manifests = LevelDbFiles.list(directory, "MANIFEST-*");
    for (int i = manifests.size() - 1; i >= 0; i--) {
      Path name = manifests.get(i).getFileName();
      if (LevelDbManifest.read(manifests.get(i)).hasAllFilesIn(directory)) {
        log.warn("{} was being written when the node stopped: continuing with {}", current, name);
        DurableFile.write(current, name + "\n");
        return;
      }
    }
  }

  private static void inspectManifest(Path directory, Path current) throws IOException {
    String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
    Path manifest = directory.resolve(name.isEmpty() ? "MANIFEST" : name);
    if (!name.startsWith("MANIFEST-") || !Files.isRegularFile(manifest)) {
      throw new DamagedReplicaException(current + " does not name a manifest");
    }
    try (LevelDbLogReader reader = new LevelDbLogReader(manifest)) {
      reader.skipAll();
      LevelDbManifest complete = LevelDbManifest.read(manifest);
      if (reader.endsCleanly()) {
        if (hasGapInLogs(directory, complete)) {
          throw new DamagedReplicaException(
              manifest + " names a write-ahead log that is missing; its end may have been lost");
        }
        return;
      }
      if (reader.hasLaterRecord() || !complete.hasAllFilesIn(directory)) {
        throw new DamagedReplicaException(manifest + " is damaged at byte " + reader.stoppedAt());
      }
      log.warn("{} ends in an incomplete record, truncating it", manifest);
      truncate(manifest, reader.position());
    }
  }

  /**
   * Whether the manifest's log is gone while a later one has writes. LevelDB would continue with
   * those, and delete the table that holds the writes in between.
   */
  private static boolean hasGapInLogs(Path directory, LevelDbManifest manifest) throws IOException {
    // A new database names log 0, which never exists.
    long first = manifest.log().orElse(0);
    if (first == 0 || manifest.hasLogIn(directory)) {
      return false;
    }
    for (Path file : manifest.liveLogsIn(directory)) {
      try (LevelDbLogReader reader = new LevelDbLogReader(file)) {
        if (reader.skipAll() > 0) {
          return true;
        }
      }
    }
    return false;
  }

  static void truncate(Path file, long size) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(size);
      channel.force(true);
    }
  }
}
