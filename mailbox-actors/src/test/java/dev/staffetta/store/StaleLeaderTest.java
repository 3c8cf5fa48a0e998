package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader cannot rely on its clock to know that it has not been replaced. */
class StaleLeaderTest {
  /** The Ratis injection point at which a follower receives an append or heartbeat. */
  private static final String APPEND = "RaftServerImpl.appendEntries";

  @TempDir Path directory;

  private final AtomicBoolean isHeld = new AtomicBoolean();
  private final AtomicInteger held = new AtomicInteger();
  private final CountDownLatch resumed = new CountDownLatch(1);

  @BeforeEach
  void holdWhatFollowersHear() {
    CodeInjectionForTesting.put(
        APPEND,
        (local, remote, arguments) -> {
          if (isHeld.get()) {
            held.incrementAndGet();
            try {
              resumed.await();
            } catch (InterruptedException closed) {
              Thread.currentThread().interrupt();
            }
          }
          return true;
        });
  }

  @AfterEach
  void release() {
    resumed.countDown();
    CodeInjectionForTesting.remove(APPEND);
  }

  @Test
  void aLeaderAnswersOnlyOnceTheOthersHaveConfirmedIt() {
    try (StoreCluster cluster =
        // No election may start while appends are held back.
        StoreCluster.of(3, directory, "partitions = 1", "raft.election-timeout = 2s")) {
      Store leader = cluster.leader(0);
      await(leader.write(0, WriteBatch.uncheckedBuilder().put(bytes("a"), bytes("1")).build()));
      await(leader.barrier(0));
      isHeld.set(true);
      CompletionStage<Void> passed = leader.barrier(0);
      CompletionStage<?> read = leader.getAtLeader(0, List.of(bytes("a")));
      StoreCluster.soon().until(() -> held.get() > 1);
      assertThat(passed.toCompletableFuture()).isNotDone();
      assertThat(read.toCompletableFuture()).isNotDone();
      isHeld.set(false);
      resumed.countDown();
      await(passed);
      await(read);
    }
  }
}
