package dev.staffetta.cluster;

import java.util.List;
import java.util.Set;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Chooses the ticks at which a member of an unsettled cluster gossips. Pekko sends most gossip to
 * the members that have not seen the latest state. So in a large cluster, a node that is slow to
 * start gets the gossip of all others, and may then miss its heartbeats too. Not thread-safe.
 */
final class GossipPace {
  /** Each change of the members or their statuses spreads at the full rate for this long. */
  private static final int TICKS_AT_FULL_RATE = 5;

  /** Afterwards, about this many members of the whole cluster gossip at each tick. */
  private static final int SENDERS_PER_TICK = 3;

  /** With the ticks of {@link ClusterTicker}, this gives Pekko's default of once a second. */
  private static final int MAX_TICKS_PER_GOSSIP = 5;

  private static final Set<MemberStatus> STAYING =
      Set.of(MemberStatus.joining(), MemberStatus.up());

  private List<MemberStatus> lastStatuses = List.of();
  private long unsettledTicks;

  /** Records that the cluster has settled. */
  void reset() {
    unsettledTicks = 0;
  }

  /** Counts a tick, and returns whether to gossip at it. */
  boolean isDue(List<MemberStatus> statuses, boolean hasUnreachableMember) {
    // The entities of a member that has failed or is leaving wait for the gossip.
    boolean isUrgent = hasUnreachableMember || !STAYING.containsAll(statuses);
    unsettledTicks = isUrgent || !statuses.equals(lastStatuses) ? 1 : unsettledTicks + 1;
    lastStatuses = statuses;
    int ticksPerGossip =
        Math.max(1, Math.min(MAX_TICKS_PER_GOSSIP, statuses.size() / SENDERS_PER_TICK));
    return unsettledTicks <= TICKS_AT_FULL_RATE || unsettledTicks % ticksPerGossip == 0;
  }
}
