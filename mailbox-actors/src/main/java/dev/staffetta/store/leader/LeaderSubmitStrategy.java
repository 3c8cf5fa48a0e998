package dev.staffetta.store.leader;

import dev.staffetta.store.api.FollowerTerm;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.StateMachineException;

/**
 * Sends requests to the partition's leader, which it finds by a hint, or else by trying the nodes
 * in turn. Thread-safe.
 */
final class LeaderSubmitStrategy implements RaftRequestSubmitter.SubmitStrategy {
  /**
   * How long one node may take to answer. After that it may be hung, and another node may have
   * become leader.
   */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private final PartitionGroup group;
  private final RaftRequestRouter router;

  /** The last known leader. */
  private final AtomicReference<Optional<RaftPeer>> lastKnownLeader =
      new AtomicReference<>(Optional.empty());

  /** The group's peers, as last reported by one of them. */
  private volatile List<RaftPeer> reportedPeers = List.of();

  /** The hinted leader, if it has failed since the last success. */
  private volatile Optional<RaftPeer> failedHint = Optional.empty();

  /** Counts the attempts made without a known leader, to pick candidates round-robin. */
  private final AtomicInteger nextCandidateIndex = new AtomicInteger();

  LeaderSubmitStrategy(PartitionGroup group, RaftRequestRouter router) {
    this.group = group;
    this.router = router;
  }

  @Override
  public Duration retryDelay(boolean isRead) {
    return RETRY_DELAY;
  }

  @Override
  public CompletionStage<RaftRequestSubmitter.Outcome> attempt(
      RaftClientRequest.Builder request, boolean isRead) {
    Optional<RaftPeer> chosen = choosePeer();
    if (chosen.isEmpty()) {
      return CompletableFuture.completedStage(RaftRequestSubmitter.Outcome.leaderUnknown());
    }
    RaftPeer peer = chosen.get();
    return send(peer, request, isRead).handle((reply, failure) -> toOutcome(peer, reply, failure));
  }

  /** Picks the known leader, or else the next candidate in round-robin order. */
  private Optional<RaftPeer> choosePeer() {
    Optional<RaftPeer> known = lastKnownLeader.get().or(this::localLeader).or(this::untriedHint);
    if (known.isPresent()) {
      return known;
    }
    List<RaftPeer> all = candidates();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(Math.floorMod(nextCandidateIndex.getAndIncrement(), all.size())));
  }

  /** A replica that is being copied or was removed may remember a dead leader for ever. */
  private Optional<RaftPeer> localLeader() {
    return group.isVoting() ? group.leader() : Optional.empty();
  }

  /** A voting replica knows of an election before the hint does. */
  private Optional<RaftPeer> untriedHint() {
    Optional<RaftPeer> hint = router.likelyLeader(group.number());
    return !group.isVoting() && !hint.equals(failedHint) ? hint : Optional.empty();
  }

  /** The nodes that may know the leader: the group's peers, or else all nodes. */
  private List<RaftPeer> candidates() {
    List<RaftPeer> localPeers = group.isVoting() ? group.peers() : List.of();
    if (!localPeers.isEmpty()) {
      return localPeers;
    }
    return reportedPeers.isEmpty() ? router.nodes() : reportedPeers;
  }

  private CompletableFuture<RaftClientReply> send(
      RaftPeer peer, RaftClientRequest.Builder request, boolean isRead) {
    try {
      Optional<FollowerTerm> term = isRead ? group.followerTerm() : Optional.empty();
      return router.send(peer, request.setServerId(peer.getId()).build(), term, ATTEMPT_TIMEOUT);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private RaftRequestSubmitter.Outcome toOutcome(
      RaftPeer peer, RaftClientReply reply, Throwable failure) {
    RaftException exception = failure != null ? null : reply.getException();
    if (failure == null && exception == null) {
      lastKnownLeader.set(Optional.of(peer));
      failedHint = Optional.empty();
      return RaftRequestSubmitter.Outcome.of(reply, null, false);
    }
    if (exception instanceof StateMachineException) {
      return RaftRequestSubmitter.Outcome.of(reply, null, false);
    }
    if (router.likelyLeader(group.number()).equals(Optional.of(peer))) {
      failedHint = Optional.of(peer);
    }
    if (exception instanceof NotLeaderException notLeader) {
      recordLeaderHint(peer.getId(), notLeader);
    } else {
      // The peer is not ready to lead yet, is unreachable, or disagrees about the group's members.
      lastKnownLeader.updateAndGet(known -> known.filter(other -> !other.equals(peer)));
      if (failure != null) {
        reportedPeers = List.of();
      }
    }
    return RaftRequestSubmitter.Outcome.leaderUnknown();
  }

  private void recordLeaderHint(RaftPeerId from, NotLeaderException notLeader) {
    Collection<RaftPeer> namedPeers = notLeader.getPeers();
    if (namedPeers != null && !namedPeers.isEmpty()) {
      reportedPeers = List.copyOf(namedPeers);
    }
    lastKnownLeader.set(
        Optional.ofNullable(notLeader.getSuggestedLeader())
            .filter(suggested -> !suggested.getId().equals(from))
            .filter(suggested -> suggested.getAddress() != null));
  }
}
