package dev.staffetta.store.link;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto.TypeCase;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes requests meant for a partition's leader to a Raft server. Ratis' followers would serve
 * reads too, but only after applying everything that the leader had, which they learn with the next
 * heartbeat: a third of a second of added latency.
 */
public final class LeaderRequestDispatcher {
  private LeaderRequestDispatcher() {}

  /** As {@link #submitHere}, but a follower refuses a read, as it does a write. */
  public static CompletableFuture<RaftClientReply> submit(
      RaftServer server, RaftClientRequest request) throws IOException {
    RaftServer.Division division = server.getDivision(request.getRaftGroupId());
    return request.is(TypeCase.READ) && !division.getInfo().isLeader()
        ? CompletableFuture.completedFuture(
            RaftClientReply.newBuilder()
                .setRequest(request)
                .setException(notLeader(division))
                .build())
        : submitHere(server, request);
  }

  /**
   * Hands a request to its group itself where that can be: the server in front of its groups has
   * another thread do it, and waits for that one.
   */
  public static CompletableFuture<RaftClientReply> submitHere(
      RaftServer server, RaftClientRequest request) throws IOException {
    return request.is(TypeCase.READ)
        ? confirmed(server, request.getRaftGroupId(), () -> handOver(server, request))
        : handOver(server, request);
  }

  private static CompletableFuture<RaftClientReply> handOver(
      RaftServer server, RaftClientRequest request) throws IOException {
    return server.getDivision(request.getRaftGroupId())
            instanceof RaftClientAsynchronousProtocol division
        ? division.submitClientRequestAsync(request)
        : server.submitClientRequestAsync(request);
  }

  /** Tells a follower how far it must be to answer a read. */
  static CompletableFuture<ReadIndexReplyProto> readIndex(
      RaftServer server, ReadIndexRequestProto request) throws IOException {
    return confirmed(
        server,
        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()),
        () -> server.readIndexAsync(request));
  }

  /** What Ratis does next, which may fail at once. */
  private interface RatisCall<A> {
    CompletableFuture<A> begin() throws IOException;
  }

  private static <A> CompletableFuture<A> confirmed(
      RaftServer server, RaftGroupId partition, RatisCall<A> next) throws IOException {
    return server.getServerRpc() instanceof LinkRaftServerRpc others
        ? others.afterLeadershipConfirmed(
            server.getDivision(partition),
            () -> {
              try {
                return next.begin();
              } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
              }
            })
        : next.begin();
  }

  private static NotLeaderException notLeader(RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    RaftPeer suggested = leader == null ? null : division.getRaftConf().getPeer(leader);
    return new NotLeaderException(
        division.getMemberId(), suggested, division.getRaftConf().getCurrentPeers());
  }
}
