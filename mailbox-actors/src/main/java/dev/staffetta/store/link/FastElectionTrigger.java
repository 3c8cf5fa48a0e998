package dev.staffetta.store.link;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a follower stand for election as soon as its leader's process has exited, without waiting
 * for an election timeout. When a process exits, its machine closes its connections and refuses new
 * ones. Both must be observed, so a network that breaks connections causes no election.
 *
 * <p>An election costs only time, whatever triggered it. The remaining follower with the longest
 * log stands, since the others would not vote for another; if it does not, the next does a little
 * later, and finally the election timeout applies as usual.
 */
final class FastElectionTrigger {
  private static final Logger log = LoggerFactory.getLogger(FastElectionTrigger.class);

  /** How long to wait for the other followers to report their last log entries. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(200);

  /**
   * The duration of an election on a busy machine; after it there is a new leader, or the next
   * candidate stands.
   */
  private static final Duration CANDIDATE_STAGGER = Duration.ofMillis(500);

  /** A node that seems to exit more often than this is left to the normal election timeouts. */
  private static final Duration MIN_TRIGGER_INTERVAL = Duration.ofSeconds(5);

  private final RaftServer server;
  private final AppendEntriesGuard appendGuard;
  private final RemotePeers remotePeers;
  private final Executor blockingExecutor;

  /** When each node's exit last triggered elections, by {@link System#nanoTime}. */
  private final Map<RaftPeerId, Long> lastTriggerNanos = new ConcurrentHashMap<>();

  /** The other nodes' Raft servers. */
  interface RemotePeers {
    /** Whether a node's process has ended; may block for a second. */
    boolean hasEnded(RaftPeerId peer);

    /** Sends a vote request to a peer. */
    CompletableFuture<RequestVoteReplyProto> ask(RequestVoteRequestProto request);
  }

  /**
   * Creates the trigger for one Raft server.
   *
   * @param blockingExecutor runs tasks that may block
   */
  FastElectionTrigger(
      RaftServer server,
      AppendEntriesGuard appendGuard,
      RemotePeers remotePeers,
      Executor blockingExecutor) {
    this.server = server;
    this.appendGuard = appendGuard;
    this.remotePeers = remotePeers;
    this.blockingExecutor = blockingExecutor;
  }

  /** Called when a connection breaks over which a node acted as a leader. Does not block. */
  void onLeaderConnectionLost(RaftPeerId leader) {
    execute(
        blockingExecutor,
        () -> {
          List<RaftServer.Division> leaderlessReplicas = ledBy(leader).toList();
          if (!leaderlessReplicas.isEmpty() && remotePeers.hasEnded(leader) && isDue(leader)) {
            log.info("{} has exited: starting early elections for its partitions", leader);
            leaderlessReplicas.forEach(
                replica -> execute(blockingExecutor, () -> electSuccessor(replica, leader)));
          }
        });
  }

  private static void execute(Executor blockingExecutor, Runnable task) {
    try {
      blockingExecutor.execute(task);
    } catch (RejectedExecutionException e) {
      log.debug("No thread for an early election, or the node is stopping", e);
    }
  }

  private Stream<RaftServer.Division> ledBy(RaftPeerId leader) {
    Stream.Builder<RaftServer.Division> led = Stream.builder();
    for (RaftGroupId partition : server.getGroupIds()) {
      try {
        RaftServer.Division replica = server.getDivision(partition);
        if (isLedBy(replica, leader)) {
          led.add(replica);
        }
      } catch (IOException e) {
        log.debug("{} is already closed", partition, e);
      }
    }
    return led.build();
  }

  private static boolean isLedBy(RaftServer.Division replica, RaftPeerId leader) {
    return replica.getInfo().isFollower() && leader.equals(replica.getInfo().getLeaderId());
  }

  private boolean isDue(RaftPeerId leader) {
    long now = System.nanoTime();
    return lastTriggerNanos.merge(
            leader, now, (last, next) -> next - last < MIN_TRIGGER_INTERVAL.toNanos() ? last : next)
        == now;
  }

  private void electSuccessor(RaftServer.Division replica, RaftPeerId exitedLeader) {
    Optional<TermIndex> last = ownLastEntry(replica);
    List<RaftPeerId> survivors =
        replica.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(peer -> !peer.equals(exitedLeader))
            .sorted(Comparator.comparing(RaftPeerId::toString))
            .toList();
    if (last.isEmpty() || !survivors.contains(replica.getId())) {
      return;
    }
    if (isFirst(replica, last.get(), survivors)) {
      startElection(replica, exitedLeader, last.get());
    } else {
      Executor later =
          CompletableFuture.delayedExecutor(
              CANDIDATE_STAGGER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
      later.execute(
          () -> execute(blockingExecutor, () -> startElection(replica, exitedLeader, last.get())));
    }
  }

  /**
   * The last entry of the local log; empty also if the log has been closed, as when this node is
   * stopping too.
   */
  private static Optional<TermIndex> ownLastEntry(RaftServer.Division replica) {
    try {
      return Optional.ofNullable(replica.getRaftLog().getLastEntryTermIndex());
    } catch (IllegalStateException e) {
      log.debug("{} is closing", replica.getMemberId(), e);
      return Optional.empty();
    }
  }

  /**
   * Whether this node should stand first, because no other log is longer. Ties, and peers that do
   * not answer in time, are decided by a fixed order per partition, since two simultaneous
   * candidates may both lose.
   */
  private boolean isFirst(RaftServer.Division replica, TermIndex last, List<RaftPeerId> survivors) {
    int offset = replica.getMemberId().getGroupId().getUuid().hashCode();
    Function<RaftPeerId, Integer> rank =
        peer -> Math.floorMod(survivors.indexOf(peer) + offset, survivors.size());
    int ownRank = rank.apply(replica.getId());
    List<CompletableFuture<Boolean>> comparisons =
        survivors.stream()
            .filter(peer -> !peer.equals(replica.getId()))
            .map(
                peer -> {
                  boolean isBefore = ownRank < rank.apply(peer);
                  return lastEntry(replica, last, peer)
                      .thenApply(last::compareTo)
                      .thenApply(longer -> longer > 0 || (longer == 0 && isBefore))
                      .completeOnTimeout(isBefore, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                      .exceptionally(silent -> isBefore);
                })
            .toList();
    return comparisons.stream().allMatch(CompletableFuture::join);
  }

  /** Asks a peer for its last log entry with a pre-vote request, which changes no state. */
  private CompletableFuture<TermIndex> lastEntry(
      RaftServer.Division replica, TermIndex ownLastEntry, RaftPeerId peer) {
    return remotePeers
        .ask(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                    ClientProtoUtils.toRaftRpcRequestProtoBuilder(replica.getMemberId(), peer))
                .setCandidateTerm(replica.getInfo().getCurrentTerm())
                .setCandidateLastEntry(ownLastEntry.toProto())
                .setPreVote(true)
                .build())
        .thenApply(reply -> TermIndex.valueOf(reply.getLastEntry()));
  }

  /**
   * Starts an election with Ratis' leadership transfer request, as if the exited leader had sent
   * it.
   */
  private void startElection(RaftServer.Division replica, RaftPeerId exitedLeader, TermIndex last) {
    if (!isLedBy(replica, exitedLeader)) {
      return;
    }
    RaftGroupMemberId self = replica.getMemberId();
    try {
      appendGuard.startElection(
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(
                  ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                      RaftGroupMemberId.valueOf(exitedLeader, self.getGroupId()), self.getPeerId()))
              .setLeaderLastEntry(last.toProto())
              .build());
    } catch (IOException | RuntimeException e) {
      log.debug("{} cannot start an early election", self, e);
    }
  }
}
