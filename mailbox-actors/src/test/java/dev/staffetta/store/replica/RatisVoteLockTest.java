package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.TestStores;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code AppendEntriesGuard} takes a group's monitor to wait for a vote that is in progress. */
class RatisVoteLockTest {
  @TempDir Path directory;

  @Test
  void aVoteTakesTheMonitorOfItsGroup() throws Exception {
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      RaftServer.Division group = ReplicaTestAccess.division(store, 0);
      RequestVoteRequestProto request =
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(
                  ClientProtoUtils.toRaftRpcRequestProtoBuilder(group.getMemberId(), group.getId()))
              .build();
      var vote = new FutureTask<>(() -> group.getRaftServer().requestVote(request));
      Thread voter = new Thread(vote);
      long holder = Thread.currentThread().threadId();

      synchronized (group) {
        voter.start();
        StoreCluster.soon().until(() -> vote.isDone() || isBlockedBy(voter, holder));
        assertThat(vote).isNotDone();
      }

      assertThat(vote).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  private static boolean isBlockedBy(Thread thread, long holder) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
    return info != null && info.getLockOwnerId() == holder;
  }
}
