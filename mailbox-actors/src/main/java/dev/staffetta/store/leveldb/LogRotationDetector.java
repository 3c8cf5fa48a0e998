package dev.staffetta.store.leveldb;

import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Notices that LevelDB has started a new write-ahead log, without listing a directory that holds
 * every table. Each write is one record, so a log with fewer records than there were writes has
 * been replaced. Not thread-safe.
 */
final class LogRotationDetector implements Closeable {
  /**
   * How many file numbers to try before listing the directory; compactions consume file numbers
   * too.
   */
  private static final int MAX_PROBES = 20_000;

  private final Path directory;
  private long logNumber;
  private LevelDbLogReader reader;

  /** The number of writes whose records have not been seen in the log yet. */
  private long unseenWrites;

  /** Creates a detector for a database that has just been opened. */
  LogRotationDetector(Path directory) throws IOException {
    this.directory = directory;
    follow(newestLog(directory));
  }

  /** Counts a write; call it after each one. */
  void countWrite() {
    unseenWrites++;
  }

  /** Whether a write since the last call went to a new log. */
  boolean hasRotated() throws IOException {
    unseenWrites -= reader.skipAll();
    if (unseenWrites <= 0) {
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
    logNumber = log;
    unseenWrites = 0;
  }

  private long nextLog() throws IOException {
    for (long next = logNumber + 1; next <= logNumber + MAX_PROBES; next++) {
      if (file(next).toFile().exists()) {
        return next;
      }
    }
    return newestLog(directory);
  }

  private Path file(long log) {
    return LevelDbFiles.log(directory, log);
  }

  /** The number of the current log, by listing the directory. */
  static long newestLog(Path directory) throws IOException {
    return LevelDbFiles.logs(directory).stream().mapToLong(LevelDbFiles::number).max().orElse(-1);
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
