package dev.staffetta.store.leader;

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
 * Sends requests to the partition's leader, which it finds by trying the nodes in turn.
 * Thread-safe.
 */
final class LeaderSubmitStrategy implements RaftRequestSubmitter.SubmitStrategy {
  /** How long one node may take to answer; then it may hang, and another may lead. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private final PartitionGroup group;
  private final RaftRequestRouter routes;

  /** Who led when last heard of. */
  private final AtomicReference<Optional<RaftPeer>> leader =
      new AtomicReference<>(Optional.empty());

  /** The group's peers, as one of them said last. */
  private volatile List<RaftPeer> peers = List.of();

  /** Of those that were asked without knowing. */
  private final AtomicInteger asked = new AtomicInteger();

  LeaderSubmitStrategy(PartitionGroup group, RaftRequestRouter routes) {
    this.group = group;
    this.routes = routes;
  }

  @Override
  public Duration retryDelay(boolean isRead) {
    return RETRY_DELAY;
  }

  @Override
  public CompletionStage<RaftRequestSubmitter.Outcome> attempt(
      RaftClientRequest.Builder request, boolean isRead) {
    Optional<RaftPeer> chosen = choose();
    if (chosen.isEmpty()) {
      return CompletableFuture.completedStage(RaftRequestSubmitter.Outcome.leaderUnknown());
    }
    RaftPeer peer = chosen.get();
    return send(peer, request).handle((reply, failure) -> judge(peer, reply, failure));
  }

  /** The leader that is known, or else one after the other. */
  private Optional<RaftPeer> choose() {
    Optional<RaftPeer> known = leader.get().or(group::leader);
    if (known.isPresent()) {
      return known;
    }
    List<RaftPeer> all = candidates();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(Math.floorMod(asked.getAndIncrement(), all.size())));
  }

  /** All that may know more: the group's peers, or else every node there is. */
  private List<RaftPeer> candidates() {
    List<RaftPeer> here = group.peers();
    if (!here.isEmpty()) {
      return here;
    }
    return peers.isEmpty() ? routes.nodes() : peers;
  }

  private CompletableFuture<RaftClientReply> send(
      RaftPeer peer, RaftClientRequest.Builder request) {
    try {
      return routes.send(peer, request.setServerId(peer.getId()).build(), ATTEMPT_TIMEOUT);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private RaftRequestSubmitter.Outcome judge(
      RaftPeer peer, RaftClientReply reply, Throwable failure) {
    RaftException exception = failure != null ? null : reply.getException();
    if (failure == null && exception == null) {
      leader.set(Optional.of(peer));
      return RaftRequestSubmitter.Outcome.of(reply, null, false);
    }
    if (exception instanceof StateMachineException) {
      return RaftRequestSubmitter.Outcome.of(reply, null, false);
    }
    if (exception instanceof NotLeaderException elsewhere) {
      learn(peer.getId(), elsewhere);
    } else {
      // It is on its way to lead, or away, or of another opinion about who has replicas.
      leader.updateAndGet(known -> known.filter(other -> !other.equals(peer)));
      if (failure != null) {
        peers = List.of();
      }
    }
    return RaftRequestSubmitter.Outcome.leaderUnknown();
  }

  private void learn(RaftPeerId from, NotLeaderException elsewhere) {
    Collection<RaftPeer> named = elsewhere.getPeers();
    if (named != null && !named.isEmpty()) {
      peers = List.copyOf(named);
    }
    leader.set(
        Optional.ofNullable(elsewhere.getSuggestedLeader())
            .filter(suggested -> !suggested.getId().equals(from))
            .filter(suggested -> suggested.getAddress() != null));
  }
}
