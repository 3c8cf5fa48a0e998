package dev.staffetta.store.leveldb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a pass, the tables hold one version of each live key, and nothing else. */
class TableEraserTest {
  @TempDir Path root;

  @ParameterizedTest
  @EnumSource(names = {"SYSTEM", "EMBEDDED"})
  void aTableThatCameStraightFromMemoryLosesItsOldVersions(LevelDbLibrary library)
      throws IOException {
    try (LevelDbStore store = TestLibraries.open(library, root.resolve("db"))) {
      put(store, 1, new byte[] {1});
      put(store, 1, new byte[] {2});
      put(store, 2, new byte[] {3});
      delete(store, 2);

      compactAll(store);

      assertThat(storedKeys()).containsExactly(name(1));
      assertThat(store.get(key(1)).orElseThrow()).containsExactly(2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SYSTEM", "EMBEDDED"})
  void aDatabaseOfSeveralSlicesKeepsExactlyItsLiveKeys(LevelDbLibrary library) throws IOException {
    try (LevelDbStore store = TestLibraries.open(library, root.resolve("db"))) {
      Random random = new Random(1);
      List<String> live = new ArrayList<>();
      for (int i = 0; i < 900; i++) {
        byte[] value = new byte[10_000];
        random.nextBytes(value);
        put(store, i, value);
        if (i % 3 == 0) {
          delete(store, i);
        } else {
          live.add(name(i));
        }
      }

      assertThat(compactAll(store)).as("slices").isGreaterThan(2);

      assertThat(storedKeys()).containsExactlyInAnyOrderElementsOf(live);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SYSTEM", "EMBEDDED"})
  void replacedTablesCountUntilTheLastViewOfThemIsClosed(LevelDbLibrary library)
      throws IOException {
    try (LevelDbStore store = TestLibraries.open(library, root.resolve("db"))) {
      TableEraser eraser = new TableEraser(store);
      put(store, 1, new byte[] {1});
      eraser.flush();
      long lastTable;
      try (LevelDbSnapshot view = store.snapshot()) {
        delete(store, 1);
        compactAll(store);
        lastTable = eraser.flush();
        assertThat(eraser.deleteReplacedFiles(lastTable)).isFalse();
        assertThat(view.get(key(1))).isPresent();
      }

      assertThat(eraser.deleteReplacedFiles(lastTable)).isTrue();
      assertThat(storedKeys()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SYSTEM", "EMBEDDED"})
  void aViewThatHoldsMoreThanASliceIsReportedUntilItIsClosed(LevelDbLibrary library)
      throws IOException {
    try (LevelDbStore store = TestLibraries.open(library, root.resolve("db"))) {
      TableEraser eraser = new TableEraser(store, 1);
      for (int i = 0; i < 3; i++) {
        put(store, i, new byte[] {1});
        eraser.flush();
      }
      try (LevelDbSnapshot view = store.snapshot()) {
        assertThat(eraser.isHeldByViews()).isFalse();
        compactAll(store);
        assertThat(eraser.isHeldByViews()).isTrue();
      }
      assertThat(eraser.isHeldByViews()).isFalse();
    }
  }

  /** Returns the number of slices. */
  private static int compactAll(LevelDbStore store) throws IOException {
    TableEraser eraser = new TableEraser(store, 1);
    long lastOldTable = eraser.flush();
    int slices = 0;
    for (Optional<byte[]> cursor = Optional.of(new byte[0]); cursor.isPresent(); slices++) {
      cursor = eraser.compactSlice(cursor.get(), lastOldTable, Throttle.UNLIMITED);
    }
    return slices;
  }

  /** Once for each version or deletion in a table, without the store's padding. */
  private List<String> storedKeys() throws IOException {
    List<String> keys = new ArrayList<>();
    for (Path file : LevelDbFiles.tables(root.resolve("db"))) {
      try (TableReader table = new TableReader(file)) {
        for (Optional<TableReader.Entry> at = table.next(); at.isPresent(); at = table.next()) {
          byte[] key = LevelDbFormat.copyOf(at.get().key());
          if (KeyFamily.ACCOUNT_DATA.contains(key)) {
            keys.add(new String(key, 1, key.length - 1, US_ASCII));
          }
        }
      }
    }
    return keys;
  }

  private static void put(LevelDbStore store, int number, byte[] value) {
    LevelDbBatch batch = store.newChanges();
    batch.put(key(number), value);
    store.write(batch);
  }

  private static void delete(LevelDbStore store, int number) {
    LevelDbBatch batch = store.newChanges();
    batch.delete(key(number));
    store.write(batch);
  }

  private static byte[] key(int number) {
    return KeyFamily.ACCOUNT_DATA.key().utf8(name(number)).build();
  }

  private static String name(int number) {
    return "key" + (1000 + number);
  }
}
