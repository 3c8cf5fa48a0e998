package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.junit.jupiter.api.Test;

class LeadershipVerifierTest {
  private final LeadershipVerifier leadership = new LeadershipVerifier(() -> {});

  private static List<RaftPeer> peers(String... names) {
    return Arrays.stream(names).map(name -> RaftPeer.newBuilder().setId(name).build()).toList();
  }

  private static RaftConfiguration configuration(List<RaftPeer> now, List<RaftPeer> before) {
    return (RaftConfiguration)
        Proxy.newProxyInstance(
            RaftConfiguration.class.getClassLoader(),
            new Class<?>[] {RaftConfiguration.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getCurrentPeers" -> now;
                  case "getPreviousPeers" -> before;
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private void heard(String follower, long question, RaftConfiguration peers) {
    leadership.recordAck(RaftPeerId.valueOf(follower), question, RaftPeerId.valueOf("a"), peers);
  }

  @Test
  void onlyRepliesToHeartbeatsSentAfterTheRequestConfirmLeadership() {
    RaftConfiguration three = configuration(peers("a", "b", "c"), List.of());
    long before = leadership.lastRequestNumber();
    CompletableFuture<Void> confirmed = leadership.confirm();
    heard("b", before, three);
    heard("c", before, three);
    assertThat(confirmed).isNotDone();
    heard("b", leadership.lastRequestNumber(), three);
    assertThat(confirmed).isCompleted();
  }

  @Test
  void aFollowersTermCountsOnlyWhereItAndTheLeaderAreAQuorum() {
    List<RaftPeer> three = peers("a", "b", "c");
    assertThat(isQuorumWith("b", three, List.of())).isTrue();
    assertThat(isQuorumWith("b", peers("a", "b"), List.of())).isTrue();
    assertThat(isQuorumWith("b", peers("a", "b", "d"), three)).isTrue();
    assertThat(isQuorumWith("a", three, List.of())).isFalse();
    assertThat(isQuorumWith("x", three, List.of())).isFalse();
    assertThat(isQuorumWith("b", peers("a", "b", "c", "d"), List.of())).isFalse();
    assertThat(isQuorumWith("b", peers("b", "c", "d"), three)).isFalse();
    assertThat(isQuorumWith("d", peers("a", "b", "d"), three)).isFalse();
  }

  private static boolean isQuorumWith(String follower, List<RaftPeer> now, List<RaftPeer> before) {
    return FollowerTerms.isQuorum(
        RaftPeerId.valueOf("a"), RaftPeerId.valueOf(follower), configuration(now, before));
  }

  @Test
  void oneReplyConfirmsAllEarlierRequests() {
    RaftConfiguration three = configuration(peers("a", "b", "c"), List.of());
    CompletableFuture<Void> first = leadership.confirm();
    CompletableFuture<Void> second = leadership.confirm();
    long sent = leadership.lastRequestNumber();
    CompletableFuture<Void> third = leadership.confirm();
    heard("c", sent, three);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertThat(third).isNotDone();
  }

  @Test
  void confirmationRequiresAQuorumOfDistinctPeers() {
    RaftConfiguration five = configuration(peers("a", "b", "c", "d", "e"), List.of());
    CompletableFuture<Void> confirmed = leadership.confirm();
    heard("b", 1, five);
    heard("b", 1, five);
    heard("x", 1, five);
    assertThat(confirmed).isNotDone();
    heard("e", 1, five);
    assertThat(confirmed).isCompleted();
  }

  @Test
  void jointConsensusRequiresAQuorumOfBothConfigurations() {
    RaftConfiguration both = configuration(peers("a", "d", "e"), peers("a", "b", "c"));
    CompletableFuture<Void> confirmed = leadership.confirm();
    heard("b", 1, both);
    heard("c", 1, both);
    assertThat(confirmed).isNotDone();
    heard("d", 1, both);
    assertThat(confirmed).isCompleted();
  }
}
