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

  /** For the others to say how long their logs are. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(200);

  /**
   * What an election takes on a busy machine; by then there is a new leader, or the next stands.
   */
  private static final Duration CANDIDATE_STAGGER = Duration.ofMillis(500);

  /** A node that seems to die again and again is left to the election timeouts. */
  private static final Duration MIN_TRIGGER_INTERVAL = Duration.ofSeconds(5);

  private final RaftServer server;
  private final AppendEntriesGuard pieces;
  private final RemotePeers others;
  private final Executor threads;

  /** When the end of a node's process was last acted on, by {@link System#nanoTime}. */
  private final Map<RaftPeerId, Long> ends = new ConcurrentHashMap<>();

  /** The other nodes' Raft servers. */
  interface RemotePeers {
    /** Whether a node's process has ended; may block for a second. */
    boolean hasEnded(RaftPeerId peer);

    /** Asks one for its vote. */
    CompletableFuture<RequestVoteReplyProto> ask(RequestVoteRequestProto question);
  }

  /**
   * Of one server.
   *
   * @param threads those that may wait
   */
  FastElectionTrigger(
      RaftServer server, AppendEntriesGuard pieces, RemotePeers others, Executor threads) {
    this.server = server;
    this.pieces = pieces;
    this.others = others;
    this.threads = threads;
  }

  /** A connection is broken over which a node spoke as a leader. Does not block. */
  void onLeaderConnectionLost(RaftPeerId leader) {
    execute(
        threads,
        () -> {
          List<RaftServer.Division> orphans = ledBy(leader).toList();
          if (!orphans.isEmpty() && others.hasEnded(leader) && isDue(leader)) {
            log.info("{} has exited: starting early elections for its partitions", leader);
            orphans.forEach(orphan -> execute(threads, () -> succeed(orphan, leader)));
          }
        });
  }

  private static void execute(Executor threads, Runnable task) {
    try {
      threads.execute(task);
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
    return ends.merge(
            leader, now, (last, next) -> next - last < MIN_TRIGGER_INTERVAL.toNanos() ? last : next)
        == now;
  }

  private void succeed(RaftServer.Division replica, RaftPeerId gone) {
    Optional<TermIndex> last = ownLastEntry(replica);
    List<RaftPeerId> left =
        replica.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(peer -> !peer.equals(gone))
            .sorted(Comparator.comparing(RaftPeerId::toString))
            .toList();
    if (last.isEmpty() || !left.contains(replica.getId())) {
      return;
    }
    if (isFirst(replica, last.get(), left)) {
      stand(replica, gone, last.get());
    } else {
      Executor later =
          CompletableFuture.delayedExecutor(
              CANDIDATE_STAGGER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
      later.execute(() -> execute(threads, () -> stand(replica, gone, last.get())));
    }
  }

  /** Empty also if the log has been closed, as when this node is stopping too. */
  private static Optional<TermIndex> ownLastEntry(RaftServer.Division replica) {
    try {
      return Optional.ofNullable(replica.getRaftLog().getLastEntryTermIndex());
    } catch (IllegalStateException e) {
      log.debug("{} is closing", replica.getMemberId(), e);
      return Optional.empty();
    }
  }

  /**
   * Whether no other's log is longer. Those that are equal, or of which nothing is heard in time,
   * have an order in each partition: two that stand at once may both lose.
   */
  private boolean isFirst(RaftServer.Division replica, TermIndex last, List<RaftPeerId> left) {
    int offset = replica.getMemberId().getGroupId().getUuid().hashCode();
    Function<RaftPeerId, Integer> place =
        peer -> Math.floorMod(left.indexOf(peer) + offset, left.size());
    int own = place.apply(replica.getId());
    List<CompletableFuture<Boolean>> comparisons =
        left.stream()
            .filter(peer -> !peer.equals(replica.getId()))
            .map(
                peer -> {
                  boolean isBefore = own < place.apply(peer);
                  return lastEntry(replica, last, peer)
                      .thenApply(last::compareTo)
                      .thenApply(longer -> longer > 0 || (longer == 0 && isBefore))
                      .completeOnTimeout(isBefore, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                      .exceptionally(silent -> isBefore);
                })
            .toList();
    return comparisons.stream().allMatch(CompletableFuture::join);
  }

  /** Each tells it in answer to a question for its vote; one before an election changes nothing. */
  private CompletableFuture<TermIndex> lastEntry(
      RaftServer.Division replica, TermIndex own, RaftPeerId peer) {
    return others
        .ask(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                    ClientProtoUtils.toRaftRpcRequestProtoBuilder(replica.getMemberId(), peer))
                .setCandidateTerm(replica.getInfo().getCurrentTerm())
                .setCandidateLastEntry(own.toProto())
                .setPreVote(true)
                .build())
        .thenApply(reply -> TermIndex.valueOf(reply.getLastEntry()));
  }

  /** As if the leader had handed over, which is what Ratis has a question for. */
  private void stand(RaftServer.Division replica, RaftPeerId gone, TermIndex last) {
    if (!isLedBy(replica, gone)) {
      return;
    }
    RaftGroupMemberId self = replica.getMemberId();
    try {
      pieces.startElection(
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(
                  ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                      RaftGroupMemberId.valueOf(gone, self.getGroupId()), self.getPeerId()))
              .setLeaderLastEntry(last.toProto())
              .build());
    } catch (IOException | RuntimeException e) {
      log.debug("{} cannot start an early election", self, e);
    }
  }
}
