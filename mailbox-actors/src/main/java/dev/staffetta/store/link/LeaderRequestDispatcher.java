package dev.staffetta.store.link;

import dev.staffetta.store.api.FollowerTerm;
import java.io.IOException;
import java.util.Optional;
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

  /**
   * Like {@link #submitHere}, but a follower rejects a read, as it does a write.
   *
   * @param requester the term of the follower that asks
   */
  public static CompletableFuture<RaftClientReply> submit(
      RaftServer server, RaftClientRequest request, Optional<FollowerTerm> requester)
      throws IOException {
    RaftServer.Division division = server.getDivision(request.getRaftGroupId());
    return request.is(TypeCase.READ) && !division.getInfo().isLeader()
        ? CompletableFuture.completedFuture(
            RaftClientReply.newBuilder()
                .setRequest(request)
                .setException(notLeader(division))
                .build())
        : confirmAndSubmit(server, request, requester);
  }

  /**
   * Submits a request directly to its Raft group where possible; the server would pass it to
   * another thread and wait for that.
   */
  public static CompletableFuture<RaftClientReply> submitHere(
      RaftServer server, RaftClientRequest request) throws IOException {
    return confirmAndSubmit(server, request, Optional.empty());
  }

  private static CompletableFuture<RaftClientReply> confirmAndSubmit(
      RaftServer server, RaftClientRequest request, Optional<FollowerTerm> requester)
      throws IOException {
    return request.is(TypeCase.READ) && !request.getType().getRead().getPreferNonLinearizable()
        ? afterLeadershipConfirmed(
            server, request.getRaftGroupId(), requester, () -> submitToGroup(server, request))
        : submitToGroup(server, request);
  }

  /** Like {@link #submitHere}, but for a read the caller must have confirmed the leadership. */
  public static CompletableFuture<RaftClientReply> submitToGroup(
      RaftServer server, RaftClientRequest request) throws IOException {
    return server.getDivision(request.getRaftGroupId())
            instanceof RaftClientAsynchronousProtocol division
        ? division.submitClientRequestAsync(request)
        : server.submitClientRequestAsync(request);
  }

  /** Returns the index that a follower must have applied before it answers a read. */
  static CompletableFuture<ReadIndexReplyProto> readIndex(
      RaftServer server, ReadIndexRequestProto request) throws IOException {
    return afterLeadershipConfirmed(
        server,
        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()),
        FollowerTerms.read(request.getServerRequest()),
        () -> server.readIndexAsync(request));
  }

  /** A call into Ratis, which may throw before it returns a future. */
  private interface RatisCall<A> {
    CompletableFuture<A> begin() throws IOException;
  }

  private static <A> CompletableFuture<A> afterLeadershipConfirmed(
      RaftServer server, RaftGroupId partition, Optional<FollowerTerm> requester, RatisCall<A> call)
      throws IOException {
    return server.getServerRpc() instanceof LinkRaftServerRpc serverRpc
        ? serverRpc.afterLeadershipConfirmed(
            server.getDivision(partition),
            requester,
            () -> {
              try {
                return call.begin();
              } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
              }
            })
        : call.begin();
  }

  private static NotLeaderException notLeader(RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    RaftPeer suggested = leader == null ? null : division.getRaftConf().getPeer(leader);
    return new NotLeaderException(
        division.getMemberId(), suggested, division.getRaftConf().getCurrentPeers());
  }
}
