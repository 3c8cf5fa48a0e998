package dev.staffetta.store.link;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.api.FollowerTerm;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads with a follower's term, on three real stores. Node 1 leads, and no election times out, so
 * it goes on believing that it leads when it is cut off.
 */
class DeposedLeaderTest {
  private static final List<String> INJECTION_POINTS =
      List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote");
  private static final byte[] KEY = bytes("key");

  @TempDir Path directory;

  private StoreCluster cluster;
  private Store first;
  private Store follower;

  @BeforeEach
  void open() {
    cluster = StoreCluster.of(3, directory, "partitions = 1", "raft.election-timeout = 120s");
    first = cluster.node(1);
    follower = cluster.node(3);
    write(first, "old");
    soon().until(() -> lastEntry(2).equals(lastEntry(1)) && lastEntry(3).equals(lastEntry(1)));
  }

  @AfterEach
  void close() {
    INJECTION_POINTS.forEach(CodeInjectionForTesting::remove);
    cluster.close();
  }

  @Test
  void aDeposedLeaderAnswersOnlyRequestsThatBeganInItsTerm() throws IOException {
    // The follower now remembers node 1, and will ask it first.
    assertThat(readAtLeader()).isEqualTo(bytes("old"));
    FollowerTerm old = follower.followerTerm(0).orElseThrow();
    cutOffFirstNode();
    electSecondNode();
    write(cluster.node(2), "new");
    FollowerTerm current = follower.followerTerm(0).orElseThrow();
    assertThat(current.term()).isGreaterThan(old.term());

    long confirmations = first.leadershipConfirmations();
    await(first.barrier(0, List.of(old)));
    assertThat(first.leadershipConfirmations()).isEqualTo(confirmations);

    List<CompletableFuture<Void>> barriers =
        Stream.of(
                List.<FollowerTerm>of(),
                List.of(current),
                List.of(old, current),
                List.of(new FollowerTerm(old.group(), old.node(), old.term() - 1)),
                List.of(new FollowerTerm("another group", old.node(), old.term())),
                List.of(new FollowerTerm(old.group(), "node1", old.term())),
                List.of(new FollowerTerm(old.group(), "node4", old.term())))
            .map(terms -> first.barrier(0, terms).toCompletableFuture())
            .toList();
    assertThat(readAtLeader()).isEqualTo(bytes("new"));
    soon().until(() -> barriers.stream().allMatch(CompletableFuture::isDone));
    assertThat(barriers).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(first.leads(0)).isTrue();
  }

  @Test
  void onlyAVotingFollowerThatHasAcceptedALeaderHasATerm() {
    assertThat(follower.followerTerm(0)).isPresent();
    assertThat(first.followerTerm(0)).isEmpty();

    Store joining = cluster.open(4);
    assertThat(joining.followerTerm(0)).isEmpty();
    await(joining.replicas().addReplica(0));
    assertThat(joining.followerTerm(0)).isEmpty();

    cutOffFirstNode();
    cluster.stop(3);
    Store restarted = cluster.open(3);
    soon().until(() -> restarted.hasVotingReplica(0));
    assertThat(restarted.followerTerm(0)).isEmpty();
  }

  /** Fails the appends and votes from and to node 1. Reads still reach it. */
  private static void cutOffFirstNode() {
    for (String point : INJECTION_POINTS) {
      CodeInjectionForTesting.put(
          point,
          (local, remote, arguments) -> {
            if (Stream.of(local, remote).map(String::valueOf).anyMatch("node1"::equals)) {
              throw new IllegalStateException("node1 is cut off");
            }
            return true;
          });
    }
  }

  /** As in a leadership transfer, of which node 1 knows nothing. */
  private void electSecondNode() throws IOException {
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                    division(1).getMemberId(), division(2).getId()))
            .setLeaderLastEntry(lastEntry(1).toProto())
            .build();
    division(2).getRaftServer().startLeaderElection(request);
  }

  private byte[] readAtLeader() {
    List<Optional<byte[]>> values = await(follower.getAtLeader(0, List.of(KEY)));
    return values.get(0).orElseThrow();
  }

  private static void write(Store leader, String value) {
    soon().until(() -> leader.leads(0));
    await(leader.write(0, WriteBatch.uncheckedBuilder().put(KEY, bytes(value)).build()));
  }

  private TermIndex lastEntry(int node) {
    return division(node).getRaftLog().getLastEntryTermIndex();
  }

  private RaftServer.Division division(int node) {
    return ReplicaTestAccess.division(cluster.node(node), 0);
  }
}
