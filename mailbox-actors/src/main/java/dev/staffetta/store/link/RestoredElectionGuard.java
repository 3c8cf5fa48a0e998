package dev.staffetta.store.link;

import dev.staffetta.async.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

/**
 * After a restore, lets only the replica with the newest log stand for election. Replicas that were
 * restored to different times have forgotten acknowledgements, so a quorum of the older ones could
 * elect a leader that lacks entries that another has applied.
 *
 * <p>Thread-safe.
 */
final class RestoredElectionGuard {
  /** After this time a peer that does not answer is taken to be lost. */
  private static final Duration PEER_TIMEOUT = Duration.ofMinutes(5);

  private final RaftServer server;
  private final Function<RequestVoteRequestProto, CompletableFuture<RequestVoteReplyProto>>
      transport;

  /** Each restored log's next index. It changes once the group has had a leader. */
  private final Map<RaftGroupId, Long> restoredEnds = new ConcurrentHashMap<>();

  private volatile long startNanos;

  RestoredElectionGuard(
      RaftServer server,
      Function<RequestVoteRequestProto, CompletableFuture<RequestVoteReplyProto>> transport) {
    this.server = server;
    this.transport = transport;
  }

  /** Guards a restored replica. Call it before the node listens. */
  void add(RaftServer.Division replica) {
    startNanos = System.nanoTime();
    if (replica.getInfo().isAlive()) {
      restoredEnds.put(replica.getMemberId().getGroupId(), replica.getRaftLog().getNextIndex());
    }
  }

  /**
   * Call it before sending a vote request. May block until the peers have answered.
   *
   * @throws IOException if a peer has a newer log, or may have one
   */
  void requireNewestLog(RequestVoteRequestProto request) throws IOException {
    RaftGroupId group = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
    Long restoredEnd = restoredEnds.get(group);
    if (restoredEnd == null) {
      return;
    }
    RaftServer.Division replica = server.getDivision(group);
    if (replica.getRaftLog().getNextIndex() != restoredEnd) {
      restoredEnds.remove(group);
      return;
    }
    List<CompletableFuture<Boolean>> answers =
        replica.getRaftConf().getCurrentPeers().stream()
            .filter(peer -> !peer.getId().equals(server.getId()))
            .map(peer -> isNotAhead(peer, request))
            .toList();
    if (!answers.stream().allMatch(CompletableFuture::join)) {
      throw new IOException("after a restore, only the newest of all replicas may become leader");
    }
  }

  /** Asks with a pre-vote request, which changes no state. */
  private CompletableFuture<Boolean> isNotAhead(RaftPeer peer, RequestVoteRequestProto request) {
    TermIndex own = TermIndex.valueOf(request.getCandidateLastEntry());
    return transport
        .apply(
            request.toBuilder()
                .setPreVote(true)
                .setServerRequest(
                    request.getServerRequest().toBuilder().setReplyId(peer.getId().toByteString()))
                .build())
        .thenApply(reply -> own.compareTo(TermIndex.valueOf(reply.getLastEntry())) >= 0)
        .exceptionally(
            failure ->
                hasNoReplica(Stages.cause(failure))
                    || System.nanoTime() - startNanos > PEER_TIMEOUT.toNanos());
  }

  private static boolean hasNoReplica(Throwable failure) {
    return failure instanceof PeerRefusedException
        && String.valueOf(failure.getMessage()).startsWith("GroupMismatchException");
  }
}
