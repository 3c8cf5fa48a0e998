package dev.staffetta.store.link;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Confirms with a quorum that this node still leads a partition. Callers that ask while a heartbeat
 * is in flight are answered by the next one.
 *
 * <p>Ratis' own check relies on a clock, which stands still while a machine is suspended; and if
 * nothing has been written since, Ratis takes an old reply of the followers for a new one. So only
 * messages sent to them after the request count here.
 */
final class LeadershipVerifier {
  /** The caller retries after this timeout; by then another node may be the leader. */
  private static final long TIMEOUT_MILLIS = 1_000;

  /**
   * The number of the latest confirmation request. A message sent to a follower covers all requests
   * made before it.
   */
  private final AtomicLong requestCounter = new AtomicLong();

  private final NavigableMap<Long, CompletableFuture<Void>> pendingConfirmations =
      new ConcurrentSkipListMap<>();
  private final Map<RaftPeerId, Long> lastAckByFollower = new ConcurrentHashMap<>();
  private final Runnable sendHeartbeats;

  /**
   * Creates a verifier.
   *
   * @param sendHeartbeats sends a heartbeat to each follower
   */
  LeadershipVerifier(Runnable sendHeartbeats) {
    this.sendHeartbeats = sendHeartbeats;
  }

  /**
   * Completes, on a thread that must not block, when a quorum has confirmed this node's leadership.
   */
  CompletableFuture<Void> confirm() {
    long number = requestCounter.incrementAndGet();
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    pendingConfirmations.put(number, confirmed);
    sendHeartbeats.run();
    return confirmed
        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> pendingConfirmations.remove(number));
  }

  /**
   * The number of the latest confirmation request; read it before sending a message to a follower.
   */
  long lastRequestNumber() {
    return requestCounter.get();
  }

  /**
   * Records that a follower accepts this node as the leader.
   *
   * @param requestNumber the value of {@link #lastRequestNumber} before the acknowledged message
   *     was sent
   */
  void recordAck(
      RaftPeerId follower, long requestNumber, RaftPeerId self, RaftConfiguration peers) {
    lastAckByFollower.merge(follower, requestNumber, Math::max);
    if (!pendingConfirmations.isEmpty()) {
      long last =
          Math.min(
              quorumAck(self, peers.getCurrentPeers()), quorumAck(self, peers.getPreviousPeers()));
      List.copyOf(pendingConfirmations.headMap(last, true).values())
          .forEach(pending -> pending.complete(null));
    }
  }

  /**
   * The highest request number that a majority of the peers has acknowledged; unlimited if there
   * are no peers.
   */
  private long quorumAck(RaftPeerId self, Collection<RaftPeer> peers) {
    return peers.stream()
        .map(RaftPeer::getId)
        .map(peer -> peer.equals(self) ? Long.MAX_VALUE : lastAckByFollower.getOrDefault(peer, 0L))
        .sorted(Collections.reverseOrder())
        .skip(peers.size() / 2)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
