package dev.staffetta.cluster;

import dev.staffetta.sharding.PartitionLeaderRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Tracks which nodes have recently lost a leadership to another node in a newer Raft term, either
 * because a quorum of that partition's replicas found the node gone, or by a handover. Thread-safe.
 */
final class LeadershipLossTracker {
  /**
   * Long enough that it does not matter whether Raft or the failure detector notices a failure
   * first.
   */
  private static final Duration RETENTION = Duration.ofSeconds(10);

  /** When each node last lost a leadership, by {@link System#nanoTime}. */
  private final Map<String, Long> lastLossNanosByNode = new ConcurrentHashMap<>();

  /** The same for the leaderships that went to this node. */
  private final Map<String, Long> lastTakeoverNanosByNode = new ConcurrentHashMap<>();

  private LeadershipLossTracker() {}

  /**
   * Tracks losses until the member system terminates.
   *
   * @param self the name of this node
   * @param onLoss is given the previous leader after each loss; must be quick
   */
  static LeadershipLossTracker watch(ActorSystem<?> member, String self, Consumer<String> onLoss) {
    PartitionLeaderRegistry leaders = PartitionLeaderRegistry.of(member);
    LeadershipLossTracker tracker = new LeadershipLossTracker();
    Runnable stop =
        leaders.onLeaderChange(
            (partition, from) -> {
              tracker.lastLossNanosByNode.put(from, System.nanoTime());
              if (leaders.leader(partition).equals(Optional.of(self))) {
                tracker.lastTakeoverNanosByNode.put(from, System.nanoTime());
              }
              onLoss.accept(from);
            });
    member.getWhenTerminated().thenRun(stop);
    return tracker;
  }

  boolean hasRecentLoss(String node) {
    return sinceRecent(lastLossNanosByNode, node).isPresent();
  }

  /** How long ago a node last lost a leadership to this node; empty unless that was recent. */
  Optional<Duration> sinceRecentTakeover(String node) {
    return sinceRecent(lastTakeoverNanosByNode, node);
  }

  private static Optional<Duration> sinceRecent(Map<String, Long> nanosByNode, String node) {
    return Optional.ofNullable(nanosByNode.get(node))
        .map(at -> Duration.ofNanos(System.nanoTime() - at))
        .filter(since -> since.compareTo(RETENTION) < 0);
  }
}
