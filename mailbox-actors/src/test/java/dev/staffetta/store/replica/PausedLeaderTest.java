package dev.staffetta.store.replica;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.keys.WriteBatch;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader's process is paused for longer than the election timeout. */
class PausedLeaderTest {
  @TempDir Path directory;

  @Test
  void singleNodeLeaderKeepsLeadershipAfterALongPause() throws Exception {
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      long term = store.status().get(0).term();
      wakesAfter(TimeDuration.valueOf(30, TimeUnit.SECONDS), ReplicaTestAccess.division(store, 0));
      for (int i = 0; i < 200; i++) {
        await(
            store.write(0, WriteBatch.uncheckedBuilder().put(bytes("a" + i), bytes("1")).build()));
      }
      assertThat(store.leads(0)).isTrue();
      assertThat(store.status().get(0).term()).isEqualTo(term);
    }
  }

  /** Simulates Ratis detecting a JVM pause of this length. */
  private static void wakesAfter(TimeDuration pause, RaftServer.Division group) throws Exception {
    Object monitor = value(group.getRaftServer(), "pauseMonitor");
    @SuppressWarnings("unchecked")
    CheckedConsumer<TimeDuration, Exception> handler =
        (CheckedConsumer<TimeDuration, Exception>) value(monitor, "handler");
    handler.accept(pause);
  }

  private static Object value(Object of, String name) throws ReflectiveOperationException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }
}
