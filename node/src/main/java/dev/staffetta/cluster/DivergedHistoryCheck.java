package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.store.identity.ClusterLineage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles contact between nodes whose histories have diverged: their data belonged to one cluster
 * until one of them continued alone ({@code staffetta recover}). They never join. The older one
 * must start afresh; the newer one need not wait for it. Both log this, because the operator may be
 * looking at either.
 */
final class DivergedHistoryCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DivergedHistoryCheck.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private static final int MAX_TRACKED_MESSAGES = 100;

  /**
   * When each message was last logged, by {@link System#nanoTime}. Nodes retry often, so logging is
   * rate-limited.
   */
  private static final Map<String, Long> LAST_LOGGED = new ConcurrentHashMap<>();

  private DivergedHistoryCheck() {}

  /**
   * The response to a candidate whose history has diverged from this node's; empty if it has not.
   */
  static Optional<JoinResponse> answer(JoinCandidate self, JoinCandidate candidate) {
    Optional<String> divergence = describeDivergence(self, candidate);
    divergence.ifPresent(DivergedHistoryCheck::logRateLimited);
    return divergence.map(
        reason ->
            history(candidate).isOlderThan(history(self))
                ? new JoinResponse.Refused(reason, false)
                : new JoinResponse.RetryLater(self.node(), self.cluster()));
  }

  /** Logs the divergence if a response comes from a node with a diverged history. */
  static void recordResponse(JoinCandidate self, NodeAddress from, JoinResponse answer) {
    if (answer instanceof JoinResponse.RetryLater other && other.cluster().isPresent()) {
      JoinCandidate responder =
          new JoinCandidate(
              self.protocol(),
              self.oldestProtocol(),
              self.version(),
              other.cluster(),
              other.node(),
              self.partitions(),
              from);
      describeDivergence(self, responder).ifPresent(DivergedHistoryCheck::logRateLimited);
    }
  }

  private static Optional<String> describeDivergence(JoinCandidate one, JoinCandidate other) {
    if (one.cluster().isEmpty()
        || other.cluster().isEmpty()
        || !history(one).hasDivergedFrom(history(other))) {
      return Optional.empty();
    }
    boolean isOneOlder = history(one).isOlderThan(history(other));
    JoinCandidate older = isOneOlder ? one : other;
    JoinCandidate newer = isOneOlder ? other : one;
    return Optional.of(
        ("%s at %s has old data: its cluster was recovered without it at %s, and %s at %s has what"
                + " came of it. Stop %s, move its data directory away, and start it again: it"
                + " fetches all that the cluster has")
            .formatted(
                older.node(),
                older.address(),
                history(newer).since().map(Object::toString).orElse("a time unknown"),
                newer.node(),
                newer.address(),
                older.node()));
  }

  private static ClusterLineage history(JoinCandidate node) {
    return ClusterLineage.of(node.cluster().orElse(""));
  }

  private static void logRateLimited(String message) {
    long now = System.nanoTime();
    Long last = LAST_LOGGED.get(message);
    if (last == null || now - last > LOG_INTERVAL.toNanos()) {
      if (LAST_LOGGED.size() > MAX_TRACKED_MESSAGES) {
        LAST_LOGGED.clear();
      }
      LAST_LOGGED.put(message, now);
      LOG.error("{}", message);
    }
  }
}
