package dev.staffetta.store.leveldb;

import com.google.common.base.Throwables;
import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.function.Supplier;
import org.iq80.leveldb.impl.Iq80DBFactory;

/** A database of the Java port, with workarounds for the port's own bugs. */
final class JavaPortDatabase extends BundledDatabase {
  private static final int MAX_READ_ATTEMPTS = 4;

  private final Path directory;

  private JavaPortDatabase(Path directory, LevelDbStore.OpenOptions options) throws IOException {
    super(Iq80DBFactory.factory, directory, options);
    this.directory = directory;
  }

  static JavaPortDatabase open(Path directory, LevelDbStore.OpenOptions options)
      throws IOException {
    renumberLogs(directory);
    return new JavaPortDatabase(directory, options);
  }

  /**
   * Gives the logs the lowest possible numbers. After a crash, a log can have a higher number than
   * the manifest knows. The port would begin its new log below that one, and at the next start
   * replay the old writes over the new.
   */
  private static void renumberLogs(Path directory) throws IOException {
    Optional<LevelDbManifest> manifest = LevelDbManifest.current(directory);
    if (manifest.isEmpty()) {
      return;
    }
    long number = manifest.get().log().orElse(0);
    for (Path log : manifest.get().liveLogsIn(directory)) {
      Path target = LevelDbFiles.log(directory, number++);
      if (!target.equals(log)) {
        Files.move(log, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.forceDirectory(directory);
      }
    }
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return retrying(() -> super.get(key));
  }

  @Override
  public long approximateBytes(KeyRange range) {
    return retrying(() -> super.approximateBytes(range));
  }

  /**
   * Adds one key to every write, so that all tables of level 0 overlap each other. Otherwise the
   * port can move a newer one down and leave an older one above it.
   */
  @Override
  public void write(LevelDbBatch changes, boolean sync) {
    changes.delete(StoreKeys.unused());
    super.write(changes, sync);
    if (sync) {
      forceLogs();
    }
  }

  /** The port syncs only the megabyte of a log that it has mapped at the moment. */
  private void forceLogs() {
    try {
      LevelDbStore.forceLogsAndManifest(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The port frees space only during its regular compactions. */
  @Override
  public void compact(KeyRange range) {}

  /**
   * Repeats a read whose table a compaction has deleted: only iterators keep their tables. A table
   * that is really missing fails every attempt.
   */
  static <T> T retrying(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (RuntimeException e) {
        if (attempt == MAX_READ_ATTEMPTS
            || !(Throwables.getRootCause(e) instanceof FileNotFoundException)) {
          throw e;
        }
      }
    }
  }
}
