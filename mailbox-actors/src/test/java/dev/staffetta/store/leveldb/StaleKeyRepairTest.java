package dev.staffetta.store.leveldb;

import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import dev.staffetta.store.TestChunks;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Snapshot;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The embedded library writes these databases under a snapshot, as in release 0.3.0. */
class StaleKeyRepairTest {
  private static final byte[] KEY = bytes("m");

  /** LevelDB ends a table after the entry that takes it to this size. */
  private static final int TABLE_BYTES = 2 << 20;

  @TempDir Path root;
  private final Random random = new Random(1);
  private Path directory;

  @BeforeEach
  void load() throws IOException {
    directory = root.resolve("db");
    TestLibraries.load(LevelDbLibrary.EMBEDDED, root.resolve("native"));
  }

  @ParameterizedTest
  @EnumSource(LevelDbLibrary.class)
  void aKeyThatAlreadyReadsAsItsOldValueGetsItsLastOne(LevelDbLibrary library) throws IOException {
    byte[] last = splitVersions(false);
    compactFirstTableWithOldRelease();
    try (LevelDbStore store = TestLibraries.open(library, directory)) {
      assertThat(store.get(KEY).map(ByteBuffer::wrap)).contains(ByteBuffer.wrap(last));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "SYSTEM"})
  void aDeletedKeyDoesNotReturnWhenItsTableIsCompacted(LevelDbLibrary library) throws IOException {
    splitVersions(true);
    assertStaysDeleted(library);
  }

  @Test
  void theRepairRunsOnceAndAgainAfterARollback() throws IOException {
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.EMBEDDED, directory)) {
      store.checkpoint(root.resolve("checkpoint"));
    }
    assertThat(StaleKeyRepair.prepare(directory)).isEmpty();
    assertThat(StaleKeyRepair.prepare(root.resolve("checkpoint"))).isEmpty();
    splitVersions(true);
    assertStaysDeleted(LevelDbLibrary.EMBEDDED);
    assertThat(StaleKeyRepair.prepare(directory)).isEmpty();
  }

  @Test
  void aNewerValueInTheLogIsNotReplaced() throws IOException {
    splitVersions(true);
    try (DB db = openAsOldRelease()) {
      db.put(KEY, bytes("newest"));
    }
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.EMBEDDED, directory)) {
      assertThat(store.get(KEY).orElseThrow()).isEqualTo(bytes("newest"));
    }
  }

  @Test
  void aDatabaseWithADamagedTableStillOpensAndIsRepairedElsewhere() throws IOException {
    byte[] last = splitVersions(false);
    compactFirstTableWithOldRelease();
    try (DB db = openAsOldRelease()) {
      db.put(bytes("b"), randomBytes(10_000));
    }
    openAsOldRelease().close();
    TestChunks.flipBit(Iterables.getLast(LevelDbFiles.tables(directory)), 100);
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.EMBEDDED, directory)) {
      assertThat(store.get(KEY).map(ByteBuffer::wrap)).contains(ByteBuffer.wrap(last));
      assertThatThrownBy(() -> store.get(bytes("b"))).isInstanceOf(DamagedReplicaException.class);
    }
  }

  @Test
  void aNewerValueBehindADamagedBlockIsNotReplaced() throws IOException {
    splitVersions(true);
    try (DB db = openAsOldRelease()) {
      db.put(bytes("b"), randomBytes(10_000));
      db.put(KEY, bytes("newest"));
    }
    openAsOldRelease().close();
    TestChunks.flipBit(Iterables.getLast(LevelDbFiles.tables(directory)), 100);
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.EMBEDDED, directory)) {
      assertThat(store.get(KEY).orElseThrow()).isEqualTo(bytes("newest"));
    }
  }

  /** Without the repair this fails on 1.23 too, whose fix covers only one level of a compaction. */
  private void assertStaysDeleted(LevelDbLibrary library) throws IOException {
    try (LevelDbStore store = TestLibraries.open(library, directory)) {
      assertThat(store.get(StoreKeys.comparisonDue())).isPresent();
      LevelDbBatch changes = store.newChanges();
      changes.put(bytes("a"), bytes("changed"));
      store.write(changes);
      store.compact(KeyRange.beginningWith(bytes("a")));
      assertThat(store.get(KEY)).isEmpty();
      store.compact(StoreKeys.all());
      assertThat(store.get(KEY)).isEmpty();
      assertThat(store.get(bytes("z"))).isPresent();
    }
  }

  /** Leaves the newest versions of the key at the end of one table, and an old one in the next. */
  private byte[] splitVersions(boolean endsDeleted) throws IOException {
    byte[] last = randomBytes(TABLE_BYTES);
    try (DB db = openAsOldRelease();
        Snapshot snapshot = db.getSnapshot()) {
      db.put(bytes("a"), bytes("first"));
      db.put(KEY, bytes("old"));
      db.put(bytes("z"), bytes("last"));
      db.compactRange(null, null);
      db.put(KEY, last);
      if (endsDeleted) {
        db.delete(KEY);
      }
      db.compactRange(null, null);
    }
    assertThat(LevelDbFiles.tables(directory)).hasSize(2);
    return last;
  }

  /** Moves the first table down alone, as LevelDB does when a level is full. */
  private void compactFirstTableWithOldRelease() throws IOException {
    TestManifests.moveDown(directory, LevelDbFiles.number(LevelDbFiles.tables(directory).get(0)));
    try (DB db = openAsOldRelease()) {
      assertThat(db.get(KEY)).isEqualTo(bytes("old"));
    }
  }

  private DB openAsOldRelease() throws IOException {
    return JniDBFactory.factory.open(directory.toFile(), new Options());
  }

  private byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return bytes;
  }
}
