package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.TestStores;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If Ratis changes these fields, a node only logs a warning. */
class RatisIdleThreadsTest {
  @TempDir Path directory;

  @Test
  void theStateMachineWaitsForOurSignalAndPoolThreadsEndSoon() throws Exception {
    try (Store store = TestStores.at(directory, "partitions = 1").node("idling").open()) {
      StoreCluster.soon().until(RatisIdleThreadsTest::isWaitingForOurSignal);
      for (String name : List.of("serverExecutor", "clientExecutor")) {
        var pool = (ThreadPoolExecutor) RatisFields.get(ReplicaTestAccess.division(store, 0), name);
        assertThat(pool.getKeepAliveTime(TimeUnit.SECONDS)).isEqualTo(5);
        assertThat(pool.getCorePoolSize() == 0 || pool.allowsCoreThreadTimeOut()).isTrue();
      }
    }
  }

  private static boolean isWaitingForOurSignal() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().startsWith("idling@"))
        .flatMap(thread -> Stream.of(thread.getValue()))
        .anyMatch(frame -> frame.toString().contains("LatchedSignal.await"));
  }
}
