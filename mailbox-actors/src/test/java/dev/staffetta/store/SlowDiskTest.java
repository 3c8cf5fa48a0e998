package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static dev.staffetta.store.TestStores.pairs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.RatisInternals;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that the quorum depends on stalls for longer than the leader's request timeout. */
class SlowDiskTest {
  private static final KeyRange ALL = new KeyRange(bytes("a"), bytes("zz"));

  /** Ratis injection points: the start of the log writer, and a follower's receipt of an append. */
  private static final String LOG_WRITER = "SegmentedRaftLogWorker.runWorker";

  private static final String APPEND = "RaftServerImpl.appendEntries";

  @TempDir Path directory;

  private final CountDownLatch diskResumed = new CountDownLatch(1);
  private final AtomicInteger heartbeats = new AtomicInteger();

  /** The entries of each append that had any, as they reached the slow node. */
  private final Queue<List<LogEntryProto>> batches = new ConcurrentLinkedQueue<>();

  @AfterEach
  void release() {
    diskResumed.countDown();
    CodeInjectionForTesting.remove(LOG_WRITER);
    CodeInjectionForTesting.remove(APPEND);
  }

  @Test
  void writesAcknowledgedAfterADiskStallSurviveALeaderFailover() {
    try (StoreCluster cluster = StoreCluster.of(3, directory, "partitions = 1")) {
      Store leader = cluster.leader(0);
      int slow = cluster.number(leader) % 3 + 1;
      int absent = slow % 3 + 1;
      cluster.stop(slow);
      hang(StoreCluster.name(slow));
      cluster.open(slow).replicas().updateNodeAddresses(cluster.peers(1, 2, 3));
      StoreCluster.soon().until(() -> heartbeats.get() > 1);
      cluster.stop(absent);

      CompletionStage<Void> first = leader.write(0, put("a"));
      StoreCluster.soon().until(() -> !batches.isEmpty());
      // Each write path has its own entry in flight.
      CompletionStage<Void> second = leader.writeAtLeader(0, put("b"));
      CompletionStage<Void> third = cluster.node(slow).writeAtLeader(0, put("c"));
      RaftServer.Division stalled = ReplicaTestAccess.division(cluster.node(slow), 0);
      StoreCluster.soon().until(() -> RatisInternals.isPendingBatchResent(stalled));
      assertThat(batches).as("only the first copy reaches Ratis").hasSize(1);
      diskResumed.countDown();
      await(first);
      await(second);
      await(third);

      cluster.stop(cluster.number(leader));
      cluster.open(absent);
      Store next = cluster.leader(0);
      await(next.barrier(0));
      assertThat(pairs(next.reader(0), ALL)).containsExactly("a=1", "b=1", "c=1");
    }
  }

  /** Blocks the log writer of a node opened later, until the test resumes the disk. */
  private void hang(String node) {
    CodeInjectionForTesting.put(
        LOG_WRITER,
        (local, remote, arguments) -> {
          if (node.equals(String.valueOf(local))) {
            try {
              diskResumed.await();
            } catch (InterruptedException closed) {
              Thread.currentThread().interrupt();
            }
          }
          return true;
        });
    CodeInjectionForTesting.put(
        APPEND,
        (local, remote, arguments) -> {
          if (node.equals(String.valueOf(local))) {
            List<LogEntryProto> entries =
                ((AppendEntriesRequestProto) arguments[1]).getEntriesList();
            if (entries.isEmpty()) {
              heartbeats.incrementAndGet();
            } else {
              batches.add(entries);
            }
          }
          return true;
        });
  }

  private static WriteBatch put(String key) {
    return WriteBatch.uncheckedBuilder().put(bytes(key), bytes("1")).build();
  }
}
