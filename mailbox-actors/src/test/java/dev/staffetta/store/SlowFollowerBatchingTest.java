package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Appends are batched for the follower that the quorum does not need. */
@Tag("release")
class SlowFollowerBatchingTest {
  /** Ratis injection points: a follower receives an append, or a snapshot notification. */
  private static final String APPEND = "RaftServerImpl.appendEntries";

  private static final String FETCH = "RaftServerImpl.installSnapshot";

  @TempDir Path directory;

  private int written;

  @AfterEach
  void release() {
    CodeInjectionForTesting.remove(APPEND);
    CodeInjectionForTesting.remove(FETCH);
  }

  @Test
  void oneFollowerGetsBatchedAppendsAndReceivesAllEntries() {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      AtomicInteger spared = new AtomicInteger();
      CodeInjectionForTesting.put(
          APPEND,
          (local, remote, arguments) -> {
            int entries = ((AppendEntriesRequestProto) arguments[1]).getEntriesCount();
            // A slightly late follower gets two or three entries even without batching.
            spared.addAndGet(entries > 3 ? entries - 1 : 0);
            return true;
          });

      StoreCluster.soon()
          .until(
              () -> {
                spared.set(0);
                write(cluster.leader(0), 200, 1);
                return spared.get() > 100;
              });

      assertThat(cluster.leader(0).status().get(0).followers())
          .as("batching is not falling behind")
          .hasSize(2)
          .allMatch(follower -> follower.inSync().orElseThrow());
      StoreCluster.soon().until(() -> cluster.all().stream().allMatch(this::hasAll));
    }
  }

  @Test
  void writesContinueAfterTheLossOfEitherFollowerOrTheLeader() {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      for (int behind : new int[] {1, 2, 0}) {
        write(cluster.leader(0), 50, 1);
        int gone = (cluster.number(cluster.leader(0)) + behind - 1) % 3 + 1;
        cluster.stop(gone);
        write(cluster.leader(0), 50, 1);
        assertThat(hasAll(cluster.leader(0))).isTrue();
        cluster.open(gone).replicas().updateNodeAddresses(cluster.peers(1, 2, 3));
        StoreCluster.soon().until(() -> cluster.all().stream().allMatch(this::hasAll));
      }
    }
  }

  /** A new replica does not vote until it learns that it is a member. */
  @Test
  void failoverSucceedsRightAfterANewFollowerJoins() {
    try (StoreCluster cluster = new StoreCluster(directory, "partitions = 1")) {
      cluster.open(1);
      cluster.open(2);
      cluster.grow(0, 2);
      write(cluster.leader(0), 200, 1);
      cluster.open(3);
      cluster.grow(0, 3);
      write(cluster.leader(0), 20, 1);

      cluster.stop(cluster.number(cluster.leader(0)));

      write(cluster.leader(0), 1, 1);
      assertThat(hasAll(cluster.leader(0))).isTrue();
    }
  }

  @Test
  void logTruncationDoesNotForceASnapshotOnABatchedFollower() {
    try (StoreCluster cluster =
        StoreCluster.of(
            3,
            directory,
            "partitions = 1",
            "raft.segment-bytes = 2M",
            "raft.truncate-after-bytes = 2M")) {
      // The founder keeps its log for a while, since the others have fetched from it.
      await(cluster.leader(0).replicas().transferLeadership(0, StoreCluster.name(2)));
      AtomicInteger fetches = new AtomicInteger();
      CodeInjectionForTesting.put(
          FETCH, (local, remote, arguments) -> fetches.incrementAndGet() > 0);

      write(cluster.leader(0), 800, 15_000);

      StoreCluster.soon().until(() -> cluster.all().stream().allMatch(this::hasAll));
      assertThat(fetches).hasValue(0);
    }
  }

  /** Writes sequentially, so that each write is one log entry. */
  private void write(Store leader, int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      await(
          leader.writeAtLeader(
              0,
              WriteBatch.uncheckedBuilder()
                  .put(bytes("k" + written), new byte[valueBytes])
                  .build()));
      written++;
    }
  }

  private boolean hasAll(Store store) {
    return IntStream.range(0, written)
        .allMatch(i -> store.reader(0).get(bytes("k" + i)).isPresent());
  }
}
