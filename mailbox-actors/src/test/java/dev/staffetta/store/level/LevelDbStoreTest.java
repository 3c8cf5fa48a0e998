package dev.staffetta.store.level;

import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.nio.file.Path;
import java.util.Random;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelDbStoreTest {
  private static final int BUFFER_BYTES = 256 << 10;

  @TempDir Path directory;

  /** What a power cut would otherwise make of it: see {@link LevelDbStore}. */
  @ParameterizedTest
  @CsvSource({"NATIVE, 10", "NATIVE, 200", "NATIVE, 1000", "NATIVE, 20000", "JAVA, 20000"})
  void levelDbBeginsNoLogWhileTheOneSoFarIsNotOnTheDisk(LevelDbLibrary library, int valueBytes)
      throws Exception {
    Random random = new Random(valueBytes);
    int rotations = 0;
    int unsynced = 0;
    int writes = 0;
    try (LevelDbStore level = open(library)) {
      long log = LogRotationDetector.newestLog(directory);
      for (long written = 0, index = 1; written < 6 * BUFFER_BYTES; index++) {
        LevelDbBatch changes = level.newChanges();
        for (int i = 0; i < 3; i++) {
          byte[] key = new byte[20];
          random.nextBytes(key);
          changes.put(key, new byte[valueBytes]);
          written += key.length + valueBytes;
        }
        boolean wasSynced = level.isSynced();
        level.apply(TermIndex.valueOf(1, index), changes);
        unsynced += level.isSynced() ? 0 : 1;
        writes++;
        long newest = LogRotationDetector.newestLog(directory);
        if (newest != log) {
          assertThat(wasSynced).as("before log %d", newest).isTrue();
          log = newest;
          rotations++;
        }
      }
    }
    assertThat(rotations).isGreaterThan(3);
    // And it does not simply sync each write: that is what costs most where there are many.
    assertThat(unsynced).isGreaterThan(valueBytes > 1000 ? rotations : writes * 3 / 4);
  }

  @Test
  void whatIsClosedIsNotTouchedAgain() throws Exception {
    LevelDbStore level = open(LevelDbLibrary.NATIVE);
    level.close();
    level.close();
    assertThatThrownBy(() -> level.get(bytes("a"))).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> level.scan(KeyRange.beginningWith(bytes("a"))))
        .isInstanceOf(StoreException.class);
  }

  @Test
  void aClosedScanGivesNothing() throws Exception {
    try (LevelDbStore level = open(LevelDbLibrary.NATIVE)) {
      KeyValueScan scan = level.scan(KeyRange.beginningWith(bytes("a")));
      scan.close();
      scan.close();
      assertThatThrownBy(scan::hasNext).isInstanceOf(IllegalStateException.class);
    }
  }

  private LevelDbStore open(LevelDbLibrary library) throws Exception {
    NativeLevelDbLoader.load(directory.resolve("native"));
    return LevelDbStore.open(
        directory, new LevelDbStore.OpenOptions(library, BUFFER_BYTES, 1 << 20, 500, false));
  }
}
