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
  /** Whoever asks tries again; by then somebody else may lead. */
  private static final long TIMEOUT_MILLIS = 1_000;

  /** Counts the questions. What is sent to a follower answers all up to the number of that time. */
  private final AtomicLong asked = new AtomicLong();

  private final NavigableMap<Long, CompletableFuture<Void>> waiting = new ConcurrentSkipListMap<>();
  private final Map<RaftPeerId, Long> answered = new ConcurrentHashMap<>();
  private final Runnable beat;

  /**
   * @param beat has a heartbeat sent to each follower
   */
  LeadershipVerifier(Runnable beat) {
    this.beat = beat;
  }

  /** Completes, on a thread that must not wait, when a majority has confirmed it. */
  CompletableFuture<Void> confirm() {
    long number = asked.incrementAndGet();
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    waiting.put(number, confirmed);
    beat.run();
    return confirmed
        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((done, late) -> waiting.remove(number));
  }

  /** To be noted before something is sent. */
  long lastRequestNumber() {
    return asked.get();
  }

  /**
   * A follower takes this node for the leader.
   *
   * @param question the last one before that was sent which it answers
   */
  void recordAck(RaftPeerId follower, long question, RaftPeerId self, RaftConfiguration peers) {
    answered.merge(follower, question, Math::max);
    if (!waiting.isEmpty()) {
      long last =
          Math.min(
              majority(self, peers.getCurrentPeers()), majority(self, peers.getPreviousPeers()));
      List.copyOf(waiting.headMap(last, true).values()).forEach(one -> one.complete(null));
    }
  }

  /** The last question that more than half of these have answered; all, where there are none. */
  private long majority(RaftPeerId self, Collection<RaftPeer> peers) {
    return peers.stream()
        .map(RaftPeer::getId)
        .map(peer -> peer.equals(self) ? Long.MAX_VALUE : answered.getOrDefault(peer, 0L))
        .sorted(Collections.reverseOrder())
        .skip(peers.size() / 2)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
