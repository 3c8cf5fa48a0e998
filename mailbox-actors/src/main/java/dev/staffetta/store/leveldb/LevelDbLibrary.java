package dev.staffetta.store.leveldb;

import java.io.IOException;
import java.nio.file.Path;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The LevelDB implementation: native, or the Java port where there is no native library for the CPU
 * or operating system. The port can take over the native library's files, but not the reverse.
 */
public enum LevelDbLibrary {
  NATIVE,
  JAVA;

  private static final Logger log = LoggerFactory.getLogger(LevelDbLibrary.class);

  /**
   * Chooses the implementation, and logs a warning if the native one is wanted but does not load.
   *
   * @param directory where the native library may be extracted
   */
  public static LevelDbLibrary choose(boolean nativeWanted, Path directory) throws IOException {
    if (!nativeWanted) {
      return JAVA;
    }
    try {
      NativeLevelDbLoader.load(directory);
      return NATIVE;
    } catch (UnsatisfiedLinkError | NoClassDefFoundError e) {
      log.warn(
          "No native LevelDB for {} on {} ({}): using the Java port, which is slower",
          System.getProperty("os.arch"),
          System.getProperty("os.name"),
          String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      return JAVA;
    }
  }

  DBFactory factory() {
    return this == NATIVE ? JniDBFactory.factory : Iq80DBFactory.factory;
  }
}
