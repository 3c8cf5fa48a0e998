package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether a node forms its actor cluster although partition 0 has no leader, so that the
 * accounts of the other partitions are served. Used by the joiner's thread, except where noted.
 *
 * <p>The nodes that answer and are in no cluster must outnumber those that may be running out of
 * reach, which two groups cannot both do. Of those that have seen a quorum of any partition, the
 * one with the lowest address forms the cluster, once all this has held for {@link #STABLE_AFTER}.
 */
final class DegradedFormation {
  /** Longer than an election, and than a node takes to come up after its last round of requests. */
  static final Duration STABLE_AFTER = Duration.ofSeconds(10);

  /** A quorum is remembered through elections, so that the nodes agree on which is the lowest. */
  private static final Duration QUORUM_MEMORY = STABLE_AFTER.multipliedBy(3);

  /** Read by any thread. */
  private volatile boolean hasSeenQuorum;

  private long quorumSeenNanos;

  private OptionalLong eligibleSinceNanos = OptionalLong.empty();

  /**
   * The result of one round of join requests.
   *
   * @param others all other nodes that this one knows of
   * @param heardStores the nodes that its store hears from
   * @param knowsFirstLeader whether its replica of partition 0 knows a leader
   * @param knowsAnyLeader whether any of its replicas does
   */
  record Round(
      NodeAddress self,
      Collection<NodeAddress> others,
      Map<NodeAddress, JoinResponse> answers,
      Set<String> heardStores,
      boolean knowsFirstLeader,
      boolean knowsAnyLeader) {}

  boolean hasSeenQuorum() {
    return hasSeenQuorum;
  }

  /** Takes the next round, and returns whether this node is to form the cluster now. */
  boolean shouldForm(Round round, long nowNanos) {
    if (round.knowsAnyLeader()) {
      quorumSeenNanos = nowNanos;
    }
    hasSeenQuorum =
        round.knowsAnyLeader()
            || (hasSeenQuorum && nowNanos - quorumSeenNanos < QUORUM_MEMORY.toNanos());
    if (!round.knowsAnyLeader() || !isEligible(round)) {
      eligibleSinceNanos = OptionalLong.empty();
      return false;
    }
    eligibleSinceNanos = OptionalLong.of(eligibleSinceNanos.orElse(nowNanos));
    return nowNanos - eligibleSinceNanos.getAsLong() >= STABLE_AFTER.toNanos();
  }

  private static boolean isEligible(Round round) {
    Set<String> outside = new HashSet<>();
    int unknown = 0;
    for (NodeAddress node : round.others()) {
      JoinResponse answer = round.answers().get(node);
      if (answer instanceof JoinResponse.RetryLater waiting) {
        if (!waiting.isOutside() || (waiting.hasSeenQuorum() && node.compareTo(round.self()) < 0)) {
          return false;
        }
        outside.add(waiting.node());
      } else if (answer instanceof JoinResponse.Accepted
          || answer instanceof JoinResponse.Refused) {
        return false;
      } else if (!(answer instanceof JoinResponse.Unreachable absent && absent.isStopped())) {
        unknown++;
      }
    }
    return !round.knowsFirstLeader()
        && outside.containsAll(round.heardStores())
        && 1 + outside.size() > unknown;
  }
}
