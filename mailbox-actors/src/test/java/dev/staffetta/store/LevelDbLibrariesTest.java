package dev.staffetta.store;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.leveldb.LevelDbLibrary;
import dev.staffetta.store.leveldb.TestLibraries;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole store moves between the LevelDB libraries, and from an earlier release's use of them. */
class LevelDbLibrariesTest {
  private static final String SYSTEM = "leveldb.system-library = true";
  private static final String EMBEDDED = "leveldb.system-library = false";
  private static final String JAVA = "leveldb.native = false";
  private static final int KEYS_PER_START = 20;

  @TempDir Path directory;
  private int written;

  @Test
  void aStoreMovesBetweenAllLibrariesWithAllItsData() throws IOException {
    TestLibraries.load(LevelDbLibrary.SYSTEM, directory.resolve("native"));
    for (String library : List.of(EMBEDDED, SYSTEM, JAVA, SYSTEM, EMBEDDED, JAVA, EMBEDDED)) {
      readAllAndWriteMore(library);
      assertThat(TestChunks.files(directory, library.equals(SYSTEM) ? ".ldb" : ".sst"))
          .isNotEmpty();
      assertThat(TestChunks.files(directory, library.equals(SYSTEM) ? ".sst" : ".ldb")).isEmpty();
      assertThat(TestChunks.files(directory, "JAVA-PORT")).hasSize(library.equals(JAVA) ? 1 : 0);
    }
  }

  @Test
  void theSystemLibraryWaitsUntilTheUpgradeIsFinalized() throws IOException {
    TestLibraries.load(LevelDbLibrary.SYSTEM, directory.resolve("native"));
    TestStores.at(directory, "partitions = 1").open().close();
    readAllAndWriteMore(SYSTEM);
    try (Store store = open(SYSTEM)) {
      assertThat(TestChunks.files(directory, ".ldb")).isEmpty();
      store.finalizeDirectory(StoreIdentity.SUPPORTED_LEVEL);
    }
    readAllAndWriteMore(SYSTEM);
    assertThat(TestChunks.files(directory, ".ldb")).isNotEmpty();
  }

  @Test
  void damageThatTheJavaPortDoesNotNoticeIsReportedAndNotCopied() throws IOException {
    try (Store store = TestStores.at(directory, "partitions = 1", JAVA).open()) {
      put(store, 0);
    }
    // Opening turns LevelDB's log into a table.
    open(JAVA).close();
    TestChunks.flipBit(TestChunks.tables(directory).get(0), TestChunks.BYTES / 2);
    try (Store store = open(EMBEDDED)) {
      assertThat(TestChunks.files(directory, "JAVA-PORT")).hasSize(1);
      assertThat(store.reader(0).get(StoreKeys.comparisonDue())).isPresent();
      long round = await(store.replicas().requestVerification(0));
      assertThat(TestStores.awaitVerified(store, round).isMetadataDamaged()).isTrue();
    }
  }

  @Test
  void aReplicaThatLostAChangeUnderAnEarlierReleaseIsComparedAndRebuiltUnasked()
      throws IOException {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      put(cluster.node(1), 0);
      long scrub = await(cluster.node(1).replicas().requestVerification(0));
      cluster.all().forEach(store -> TestStores.awaitVerified(store, scrub));
      TestStores.loseHere(cluster.node(3), bytes("k0"));
      for (int node : new int[] {2, 3}) {
        Path replica = ReplicaTestAccess.directory(cluster.node(node), 0).root();
        cluster.stop(node);
        Files.delete(replica.resolve("level/CHECKED"));
      }
      cluster.open(2);
      cluster.open(3);
      cluster.all().forEach(store -> store.replicas().updateNodeAddresses(cluster.peers(1, 2, 3)));
      soon().ignoreExceptions().until(() -> cluster.node(3).reader(0).get(bytes("k0")).isPresent());
      soon().until(() -> cluster.node(2).reader(0).get(StoreKeys.comparisonDue()).isEmpty());
      assertThat(cluster.node(2).reader(0).get(StoreKeys.comparisonOnlyRound())).isPresent();
    }
  }

  private void readAllAndWriteMore(String library) {
    try (Store store = open(library)) {
      await(store.barrier(0));
      TestChunks.assertHas(store, 0, written);
      for (int i = 0; i < written; i++) {
        assertThat(store.reader(0).get(bytes("k" + i)).orElseThrow())
            .isEqualTo(TestChunks.value(i));
      }
      TestChunks.write(store, written, written + KEYS_PER_START);
      for (int i = 0; i < KEYS_PER_START; i++) {
        put(store, written++);
      }
    }
  }

  private Store open(String library) {
    return TestStores.at(directory, "partitions = 1", "leveldb.write-buffer-bytes = 64k", library)
        .finalizedLevel(StoreIdentity.SUPPORTED_LEVEL)
        .open();
  }

  private static void put(Store store, int number) {
    await(
        store.writeAtLeader(
            0,
            WriteBatch.uncheckedBuilder()
                .put(bytes("k" + number), TestChunks.value(number))
                .build()));
  }
}
