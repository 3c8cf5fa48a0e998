package dev.staffetta.store.log;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.snapshot.ReplicaPeers.Vote;
import dev.staffetta.store.snapshot.VotePoll;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

class RejectionQuorumTest {
  private static final RaftPeer B = RaftPeer.newBuilder().setId("b").build();
  private static final RaftPeer C = RaftPeer.newBuilder().setId("c").build();
  private static final Rejection DAMAGE =
      Rejection.of("damaged", ByteString.EMPTY, ByteString.EMPTY);

  private final AtomicInteger partialVotes = new AtomicInteger();
  private final RejectionQuorum quorum =
      new RejectionQuorum(
          Reflection.newProxy(
              PartitionStateMachine.Listener.class,
              (proxy, method, arguments) -> method.getName().equals("isAlone") ? false : "a"),
          partialVotes::incrementAndGet);

  @Test
  void aReplicaThatMissedAVoteIsAskedAboutTheNextBatch() {
    confirm(1, () -> Vote.REJECTS, completedFuture(Vote.NO_ANSWER));
    assertThat(partialVotes).hasValue(1);

    assertThatThrownBy(() -> confirm(2, () -> Vote.REJECTS, completedFuture(Vote.APPLIED)))
        .isInstanceOf(DamagedReplicaException.class);
  }

  @Test
  void aUnanimousVoteIsNotRepeated() {
    AtomicInteger queries = new AtomicInteger();
    for (int index = 1; index <= 2; index++) {
      confirm(
          index,
          () -> {
            queries.incrementAndGet();
            return Vote.REJECTS;
          },
          completedFuture(Vote.REJECTS));
    }
    assertThat(queries).hasValue(1);
    assertThat(partialVotes).hasValue(0);
  }

  @Test
  void aHungReplicaDoesNotKeepASlowOneFromCompletingTheQuorum() {
    AtomicInteger queries = new AtomicInteger();

    confirm(
        1,
        () -> queries.incrementAndGet() < 3 ? Vote.BEHIND : Vote.REJECTS,
        new CompletableFuture<>());

    assertThat(partialVotes).hasValue(1);
  }

  private void confirm(long index, Supplier<Vote> ofB, CompletableFuture<Vote> ofC) {
    quorum.confirm(
        index,
        List.of(DAMAGE),
        fingerprint ->
            new VotePoll(
                () -> List.of(B, C), peer -> peer.equals(B) ? completedFuture(ofB.get()) : ofC));
  }
}
