package dev.staffetta.store.leveldb;

import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.leveldb.SystemLibrary.Function;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the operating system's LevelDB once per process, if it is fit for the store. */
final class SystemLevelDbLoader {
  private static final Logger log = LoggerFactory.getLogger(SystemLevelDbLoader.class);

  /** The library's name on Debian and Ubuntu, and on other Linux distributions. */
  private static final List<String> FILE_NAMES = List.of("libleveldb.so.1d", "libleveldb.so.1");

  private static final int OLDEST_MINOR_VERSION = 23;
  private static final int PROBE_BYTES = 64 << 10;

  /** Guarded by the class. Kept even if it is unfit, since its thread never ends. */
  private static Optional<SystemLibrary> library = Optional.empty();

  private static boolean hasTried;
  private static boolean isUsable;

  private SystemLevelDbLoader() {}

  /**
   * Returns whether the library can be used, and logs why not.
   *
   * @param directory where a small database may be created to try it
   */
  static synchronized boolean load(Path directory) throws IOException {
    if (!hasTried) {
      try {
        library = library.or(() -> Optional.of(SystemLibrary.load(FILE_NAMES)));
        requireVersion(library());
        requireFeatures(library(), directory.resolve("probe"));
        isUsable = true;
      } catch (LinkageError e) {
        log.info(
            "Not using the system's LevelDB (Debian: libleveldb1d): {}",
            String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
      hasTried = true;
    }
    return isUsable;
  }

  static synchronized boolean isLoaded() {
    return isUsable;
  }

  static synchronized SystemLibrary library() {
    return library.orElseThrow(
        () -> new IllegalStateException("the system's LevelDB is not loaded"));
  }

  private static void requireVersion(SystemLibrary candidate) {
    int major = (int) candidate.call(Function.MAJOR_VERSION);
    int minor = (int) candidate.call(Function.MINOR_VERSION);
    if (major != 1 || minor < OLDEST_MINOR_VERSION) {
      throw new UnsatisfiedLinkError(
          "it has version "
              + major
              + "."
              + minor
              + ", not 1."
              + OLDEST_MINOR_VERSION
              + " or a later 1.x");
    }
  }

  /** Rejects a build that would report intact tables as damaged, or existing keys as missing. */
  private static void requireFeatures(SystemLibrary candidate, Path directory) throws IOException {
    ReplicaDirectory.delete(directory);
    Files.createDirectories(directory);
    var options =
        new LevelDbStore.OpenOptions(LevelDbLibrary.SYSTEM, PROBE_BYTES, PROBE_BYTES, 100, true);
    try (Database probe = new SystemDatabase(candidate, directory, options)) {
      byte[] keyOfEmptyValue = {1};
      LevelDbBatch changes = new LevelDbBatch();
      changes.put(keyOfEmptyValue, new byte[0]);
      changes.put(new byte[] {2}, new byte[PROBE_BYTES]);
      probe.write(changes, false);
      probe.compact(StoreKeys.all());
      if (probe.approximateBytes(StoreKeys.all()) >= PROBE_BYTES) {
        throw new UnsatisfiedLinkError("it was built without Snappy compression");
      }
      // The C API returns malloc(0) for an empty value, which an allocator may answer with NULL.
      if (probe.get(keyOfEmptyValue).isEmpty()) {
        throw new UnsatisfiedLinkError("it cannot tell an empty value from a missing one");
      }
    } finally {
      ReplicaDirectory.delete(directory);
    }
  }
}
