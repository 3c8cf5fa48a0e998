package dev.staffetta.store.snapshot;

import dev.staffetta.store.link.PeerLinkPool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;

/**
 * Sends infrequent, blocking requests to one replica of a partition: to fetch a replica or to
 * change the membership. Each is sent once and waits at most {@link #ANSWER_TIMEOUT_SECONDS}.
 */
public final class BlockingRaftClient {
  static final long ANSWER_TIMEOUT_SECONDS = 10;

  private final PeerLinkPool linkPool;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong lastCallId = new AtomicLong();

  public BlockingRaftClient(PeerLinkPool linkPool) {
    this.linkPool = linkPool;
  }

  /** Queries a peer's local state, whichever node is the leader. */
  Message staleRead(RaftGroupId group, RaftPeer peer, Message query) throws IOException {
    return sendAndWait(
            peer,
            RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(peer.getId())
                .setGroupId(group)
                .setCallId(lastCallId.incrementAndGet())
                .setMessage(query)
                .setType(RaftClientRequest.staleReadRequestType(0))
                .build())
        .getMessage();
  }

  /** Returns a peer's view of the group: the members, and its own role. */
  public GroupInfoReply info(RaftGroupId group, RaftPeer peer) throws IOException {
    return (GroupInfoReply) sendAndWait(peer, infoRequest(group, peer));
  }

  /**
   * Whether a peer has opened the group as a follower; false if it does not answer. Does not block.
   */
  public CompletionStage<Boolean> isFollower(RaftGroupId group, RaftPeer peer) {
    return send(peer, infoRequest(group, peer))
        .handle(
            (reply, failure) ->
                reply instanceof GroupInfoReply info && info.getRoleInfoProto().hasFollowerInfo());
  }

  /** Asks the leader to change the peers, provided that they are still the expected ones. */
  public void setPeers(
      RaftGroupId group, RaftPeer leader, List<RaftPeer> expectedPeers, List<RaftPeer> newPeers)
      throws IOException {
    sendAndWait(
        leader,
        new SetConfigurationRequest(
            clientId,
            leader.getId(),
            group,
            lastCallId.incrementAndGet(),
            SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(expectedPeers)
                .setServersInNewConf(newPeers)
                .build()));
  }

  private GroupInfoRequest infoRequest(RaftGroupId group, RaftPeer peer) {
    return new GroupInfoRequest(clientId, peer.getId(), group, lastCallId.incrementAndGet());
  }

  private CompletableFuture<RaftClientReply> send(RaftPeer peer, RaftClientRequest request) {
    return linkPool.send(peer.getAddress(), request, Duration.ofSeconds(ANSWER_TIMEOUT_SECONDS));
  }

  private RaftClientReply sendAndWait(RaftPeer peer, RaftClientRequest request) throws IOException {
    try {
      RaftClientReply reply = send(peer, request).get();
      if (!reply.isSuccess()) {
        throw reply.getException() == null
            ? new IOException("refused without a reason")
            : reply.getException();
      }
      return reply;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (InterruptedIOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause().getMessage()), e.getCause());
    }
  }
}
