package dev.staffetta.store.replica;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisCacheEvictionTest {
  @TempDir Path directory;

  @Test
  void itsThreadIsEndedBeforeTheLogIsClosedAndTheLogGoesOn() {
    try (Store store = TestStores.at(directory, "partitions = 1").node("evicting").open()) {
      assertThat(threads()).hasSize(1);
      RaftServer.Division division = ReplicaTestAccess.division(store, 0);
      RatisCacheEviction.stop(division.getRaftServer(), division.getMemberId().getGroupId());
      assertThat(threads()).isEmpty();
      await(store.write(0, WriteBatch.uncheckedBuilder().put(bytes("a"), bytes("1")).build()));
      assertThat(store.reader(0).get(bytes("a"))).isPresent();
    }
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("evicting@") && name.contains("cacheEviction"))
        .toList();
  }
}
