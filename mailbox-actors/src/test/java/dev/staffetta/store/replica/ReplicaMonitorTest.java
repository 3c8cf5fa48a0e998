package dev.staffetta.store.replica;

import static dev.staffetta.store.TestStores.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.TestStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A stopped replica is removed or replaced while the monitor is still dealing with it. */
class ReplicaMonitorTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoppedReplicaIsForgottenOnceItIsRemoved(boolean isAddedAgain, @TempDir Path directory)
      throws IOException {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      Store third = cluster.node(3);
      try (MonitorPause pause = new MonitorPause()) {
        ReplicaTestAccess.division(third, 0).close();
        await(pause.begun);
        // Without its replica, this store knows no other node, so it starts no rebuild.
        await(third.replicas().removeReplica(0, true));
        if (isAddedAgain) {
          await(third.replicas().addReplica(0));
        }
      }
      // The timer has one thread, so the monitor's check ends before this task.
      await(CompletableFuture.runAsync(() -> {}, third.replicas().timer()));

      assertThat(third.status().get(0).ailment()).isEmpty();
      assertThat(TestStores.partition(third, 0).hasRunningReplica()).isEqualTo(isAddedAgain);
    }
  }

  /** Blocks the monitor's thread in its next warning, until this is closed. */
  private static final class MonitorPause extends AppenderBase<ILoggingEvent>
      implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ReplicaMonitor.class);
    private final Level level = logger.getLevel();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    MonitorPause() {
      start();
      logger.setLevel(Level.WARN);
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent line) {
      begun.complete(null);
      ended.join();
    }

    @Override
    public void close() {
      logger.detachAppender(this);
      logger.setLevel(level);
      ended.complete(null);
    }
  }
}
