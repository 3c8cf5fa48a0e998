package dev.staffetta.store.leveldb;

import dev.staffetta.config.Libc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.fusesource.hawtjni.runtime.Library;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Range;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the embedded LevelDB into the process, such that it can be used by many threads. */
final class NativeLevelDbLoader {
  private static final Logger log = LoggerFactory.getLogger(NativeLevelDbLoader.class);

  /** The system property that names the directory in which the JNI loader looks first. */
  private static final String LIBRARY_PATH_PROPERTY = "library.leveldbjni.path";

  private NativeLevelDbLoader() {}

  /** Whether the library has been loaded. Guarded by the class. */
  private static boolean isLoaded;

  /**
   * Loads the library, once per process.
   *
   * @param directory where the library may be extracted
   * @throws UnsatisfiedLinkError if there is no library for this platform; later attempts throw a
   *     NoClassDefFoundError
   */
  static synchronized void load(Path directory) throws IOException {
    if (Libc.isMusl()) {
      // It may load, and then crash the process at the first missing symbol.
      throw new UnsatisfiedLinkError("it needs glibc, and this system has musl");
    }
    if (!isLoaded) {
      Files.createDirectories(directory);
      unpack(directory);
      warmUp(directory.resolve("rehearsal"));
      isLoaded = true;
    }
  }

  /**
   * Extracts the library into a directory and points the loader at it. By default the loader
   * extracts a copy into the system's temporary directory, where every killed process leaves one
   * behind.
   */
  private static void unpack(Path directory) {
    if (System.getProperty(LIBRARY_PATH_PROPERTY) != null) {
      return;
    }
    Library library = new Library("leveldbjni", NativeLevelDbLoader.class);
    try (InputStream packed =
        NativeLevelDbLoader.class
            .getClassLoader()
            .getResourceAsStream(library.getPlatformSpecifcResourcePath())) {
      if (packed == null) {
        return;
      }
      Path unpacked = directory.resolve(library.getLibraryFileName());
      Path temporary = directory.resolve(library.getLibraryFileName() + ".new");
      Files.copy(packed, temporary, StandardCopyOption.REPLACE_EXISTING);
      Files.move(temporary, unpacked, StandardCopyOption.ATOMIC_MOVE);
      System.setProperty(LIBRARY_PATH_PROPERTY, directory.toAbsolutePath().toString());
    } catch (IOException e) {
      log.warn("Cannot unpack the native LevelDB into {}", directory, e);
    }
  }

  /**
   * Uses each of the native library's structures once, before two threads can do so concurrently.
   *
   * <p>On the first use of a structure, the library looks up its Java fields without locking. The
   * thread that loses the race may cache an invalid field, after which each read mistakes the
   * object's header for a snapshot and crashes the process (seen at a start with eight partitions).
   */
  private static void warmUp(Path directory) throws IOException {
    Options options = new Options().createIfMissing(true).cacheSize(1 << 20);
    try (DB db = JniDBFactory.factory.open(directory.toFile(), options)) {
      byte[] key = {1};
      db.put(key, key, new WriteOptions().sync(true));
      db.get(key);
      try (DBIterator iterator = db.iterator()) {
        iterator.seekToFirst();
        iterator.next();
      }
      try (WriteBatch batch = db.createWriteBatch()) {
        batch.delete(key);
        db.write(batch);
      }
      db.getApproximateSizes(new Range(key, key));
    }
    JniDBFactory.factory.destroy(directory.toFile(), options);
  }
}
