package dev.staffetta.store.leveldb;

import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Notices that LevelDB has started a new write-ahead log, without listing a directory that holds
 * every table. Each write is one record, so a log with fewer records than there were writes has
 * been replaced. Not thread-safe.
 */
final class LogRotationDetector implements Closeable {
  /** File numbers to try before the directory is listed; compactions use them up too. */
  private static final int MAX_PROBES = 20_000;

  private final Path directory;
  private long number;
  private LevelDbLogReader reader;

  /** Writes whose records have not been seen yet. */
  private long unseen;

  /** For a database that has just been opened. */
  LogRotationDetector(Path directory) throws IOException {
    this.directory = directory;
    follow(newestLog(directory));
  }

  /** To be called after each write. */
  void countWrite() {
    unseen++;
  }

  /** Whether a write since the last call went to a new log. */
  boolean hasRotated() throws IOException {
    unseen -= reader.skipAll();
    if (unseen <= 0) {
      return false;
    }
    reader.close();
    try {
      follow(nextLog());
    } catch (FileNotFoundException replacedAgain) {
      follow(newestLog(directory));
    }
    return true;
  }

  private void follow(long log) throws IOException {
    reader = new LevelDbLogReader(file(log));
    reader.skipAll();
    number = log;
    unseen = 0;
  }

  private long nextLog() throws IOException {
    for (long next = number + 1; next <= number + MAX_PROBES; next++) {
      if (file(next).toFile().exists()) {
        return next;
      }
    }
    return newestLog(directory);
  }

  private Path file(long log) {
    return directory.resolve(String.format(Locale.ROOT, "%06d.log", log));
  }

  /** The number of the current log, by listing the directory. */
  static long newestLog(Path directory) throws IOException {
    long newest = -1;
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
      for (Path file : logs) {
        String name = file.getFileName().toString();
        newest = Math.max(newest, Long.parseLong(name.substring(0, name.indexOf('.'))));
      }
    }
    return newest;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
