package dev.staffetta.cluster;

import dev.staffetta.sharding.PartitionLeaderRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Tracks which nodes have recently lost a leadership to another node in a newer Raft term, which
 * means that a quorum of that partition's replicas found the node gone. Thread-safe.
 */
final class LeadershipLossTracker {
  /**
   * Long enough that it does not matter whether Raft or the failure detector notices a failure
   * first.
   */
  private static final Duration RETENTION = Duration.ofSeconds(10);

  /** When each node last lost a leadership, by {@link System#nanoTime}. */
  private final Map<String, Long> lastLossNanosByNode = new ConcurrentHashMap<>();

  private LeadershipLossTracker() {}

  /**
   * Tracks losses until the member system terminates.
   *
   * @param onLoss runs after each loss; must be quick
   */
  static LeadershipLossTracker watch(ActorSystem<?> member, Runnable onLoss) {
    LeadershipLossTracker tracker = new LeadershipLossTracker();
    Runnable stop =
        PartitionLeaderRegistry.of(member)
            .onLeaderChange(
                (partition, from) -> {
                  tracker.lastLossNanosByNode.put(from, System.nanoTime());
                  onLoss.run();
                });
    member.getWhenTerminated().thenRun(stop);
    return tracker;
  }

  /** How long ago a node last lost a leadership; empty unless that was recent. */
  Optional<Duration> sinceRecentLoss(String node) {
    return Optional.ofNullable(lastLossNanosByNode.get(node))
        .map(at -> Duration.ofNanos(System.nanoTime() - at))
        .filter(since -> since.compareTo(RETENTION) < 0);
  }
}
