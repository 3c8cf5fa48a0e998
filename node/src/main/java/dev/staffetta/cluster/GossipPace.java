package dev.staffetta.cluster;

/**
 * Chooses the ticks at which a member of an unsettled cluster gossips. Pekko sends most gossip to
 * the members that have not seen the latest state. So in a large cluster, a node that is slow to
 * start gets the gossip of all others, and may then miss its heartbeats too. Not thread-safe.
 */
final class GossipPace {
  /** Enough for a change to reach all members, unless one of them is slow. */
  private static final int TICKS_AT_FULL_RATE = 5;

  /** Afterwards, about this many members of the whole cluster gossip at each tick. */
  private static final int SENDERS_PER_TICK = 3;

  /** With the ticks of {@link ClusterTicker}, this gives Pekko's default of once a second. */
  private static final int MAX_TICKS_PER_GOSSIP = 5;

  private long unsettledTicks;

  /** Records that the cluster has settled. */
  void reset() {
    unsettledTicks = 0;
  }

  /**
   * Counts a tick, and returns whether to gossip at it.
   *
   * @param isLosingMember whether a member is unreachable or on its way out; its entities wait for
   *     the gossip
   */
  boolean isDue(int members, boolean isLosingMember) {
    unsettledTicks = isLosingMember ? 0 : unsettledTicks + 1;
    int ticksPerGossip = Math.max(1, Math.min(MAX_TICKS_PER_GOSSIP, members / SENDERS_PER_TICK));
    return unsettledTicks <= TICKS_AT_FULL_RATE || unsettledTicks % ticksPerGossip == 0;
  }
}
