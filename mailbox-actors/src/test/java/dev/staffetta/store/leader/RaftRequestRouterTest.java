package dev.staffetta.store.leader;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.link.PeerLinkPool;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.junit.jupiter.api.Test;

class RaftRequestRouterTest {
  private static final RaftPeerId SELF = RaftPeerId.valueOf("node1");
  private static final RaftPeer OTHER =
      RaftPeer.newBuilder().setId("node2").setAddress("127.0.0.1:1").build();
  private static final RaftGroupId GROUP = RaftGroupId.randomId();

  /** Regression: a node took ten seconds to look for a dead leader's successor. */
  @Test
  void requestToTheLocalRaftServerAlsoTimesOut() throws Exception {
    CompletableFuture<RaftClientReply> never = new CompletableFuture<>();
    Throwable failure = read(server(never, SELF)).handle((reply, why) -> why).get(60, SECONDS);
    assertThat(failure).isInstanceOf(TimeoutException.class);
    // The future belongs to Ratis, and may have other waiters.
    assertThat(never).isNotDone();
  }

  /** Regression: each RCPT that read the quota from a follower waited for a heartbeat. */
  @Test
  void aFollowerNamesTheLeaderInsteadOfReadingLater() throws Exception {
    RaftClientReply reply = read(server(new CompletableFuture<>(), OTHER.getId())).get(60, SECONDS);
    assertThat(reply.getNotLeaderException().getSuggestedLeader()).isEqualTo(OTHER);
    assertThat(reply.getNotLeaderException().getPeers()).containsExactly(OTHER);
  }

  /** Routes a read to the local server. */
  private static CompletableFuture<RaftClientReply> read(RaftServer server) throws Exception {
    try (RaftRequestRouter routes =
        new RaftRequestRouter(server, new PeerLinkPool(Optional.empty()), List::of)) {
      RaftClientRequest question =
          RaftClientRequest.newBuilder()
              .setClientId(ClientId.randomId())
              .setServerId(SELF)
              .setGroupId(GROUP)
              .setCallId(1)
              .setMessage(Message.EMPTY)
              .setType(RaftClientRequest.readRequestType())
              .build();
      return routes.send(
          RaftPeer.newBuilder().setId(SELF).build(),
          question,
          Optional.empty(),
          Duration.ofMillis(10));
    }
  }

  private static RaftServer server(CompletableFuture<RaftClientReply> reply, RaftPeerId leader) {
    DivisionInfo info =
        that(DivisionInfo.class, Map.of("isLeader", SELF.equals(leader), "getLeaderId", leader));
    RaftConfiguration peers =
        that(RaftConfiguration.class, Map.of("getPeer", OTHER, "getCurrentPeers", List.of(OTHER)));
    RaftServer.Division division =
        that(
            RaftServer.Division.class,
            Map.of(
                "getInfo",
                info,
                "getRaftConf",
                peers,
                "getMemberId",
                RaftGroupMemberId.valueOf(SELF, GROUP)));
    return that(
        RaftServer.class,
        Map.of(
            "getId",
            SELF,
            "getDivision",
            division,
            // There are no peers to confirm leadership.
            "getServerRpc",
            that(RaftServerRpc.class, Map.of()),
            "submitClientRequestAsync",
            reply));
  }

  /** A stub that implements only the named methods. */
  private static <T> T that(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                Optional.ofNullable(answers.get(method.getName()))
                    .orElseThrow(() -> new AssertionError("not expected: " + method))));
  }
}
