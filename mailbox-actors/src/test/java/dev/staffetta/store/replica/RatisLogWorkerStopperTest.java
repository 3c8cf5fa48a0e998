package dev.staffetta.store.replica;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisLogWorkerStopperTest {
  @TempDir Path directory;

  /** The log is not closed here, so its worker thread would keep running. */
  @Test
  void logWorkerThreadStopsWhenItsReplicaCloses() throws Exception {
    try (Store store = TestStores.at(directory, "partitions = 1").node("writing").open()) {
      await(store.write(0, WriteBatch.uncheckedBuilder().put(bytes("a"), bytes("1")).build()));
      assertThat(isWriting()).isTrue();
      ReplicaTestAccess.stateMachine(store, 0).close();
      StoreCluster.soon().until(() -> !isWriting());
    }
    try (Store store = TestStores.at(directory, "partitions = 1").node("writing").open()) {
      assertThat(store.reader(0).get(bytes("a"))).isPresent();
    }
  }

  private static boolean isWriting() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .anyMatch(name -> name.startsWith("writing@") && name.endsWith("SegmentedRaftLogWorker"));
  }
}
