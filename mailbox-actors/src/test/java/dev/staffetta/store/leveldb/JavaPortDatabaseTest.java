package dev.staffetta.store.leveldb;

import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaPortDatabaseTest {
  @TempDir Path root;

  @Test
  void aLogThatACrashLeftWithAHighNumberIsReplayedOnlyOnce() throws IOException {
    Path directory = root.resolve("db");
    put(directory, "old", "key");
    Path log = LevelDbFiles.logs(directory).get(0);
    Files.move(log, LevelDbFiles.log(directory, LevelDbFiles.number(log) + 50));
    Files.createFile(log);
    put(directory, "new", "key");
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.JAVA, directory)) {
      assertThat(store.get(bytes("key")).orElseThrow()).isEqualTo(bytes("new"));
    }
  }

  /** Each opening turns the log into a table of level 0, and the fourth starts a compaction. */
  @Test
  void aNewerTableDoesNotMoveBelowAnOlderOne() throws IOException {
    Path directory = root.resolve("db");
    put(directory, "old", "key", "x");
    put(directory, "new", "b", "key");
    put(directory, "other", "a", "c");
    put(directory, "other", "z");
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.JAVA, directory)) {
      Awaitility.await()
          .until(() -> LevelDbManifest.current(directory).orElseThrow().tables().size() < 4);
    }
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.JAVA, directory)) {
      assertThat(store.get(bytes("key")).orElseThrow()).isEqualTo(bytes("new"));
    }
  }

  /** The race in the port is rare, so its failure is injected. */
  @Test
  void aReadIsRepeatedWhenItsTableIsGone() {
    AtomicInteger attempts = new AtomicInteger();
    String value =
        JavaPortDatabase.retrying(
            () -> attempts.incrementAndGet() < 3 ? readDeletedTable() : "value");
    assertThat(value).isEqualTo("value");
  }

  @Test
  void aTableThatStaysMissingFailsTheRead() {
    assertThatThrownBy(() -> JavaPortDatabase.retrying(JavaPortDatabaseTest::readDeletedTable))
        .hasRootCauseInstanceOf(FileNotFoundException.class);
  }

  private static void put(Path directory, String value, String... keys) throws IOException {
    try (LevelDbStore store = TestLibraries.open(LevelDbLibrary.JAVA, directory)) {
      LevelDbBatch changes = store.newChanges();
      Stream.of(keys).forEach(key -> changes.put(bytes(key), bytes(value)));
      store.write(changes);
    }
  }

  private static String readDeletedTable() {
    throw new IllegalStateException("Could not open table 15", new FileNotFoundException());
  }
}
