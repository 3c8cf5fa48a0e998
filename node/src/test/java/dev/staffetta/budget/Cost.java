package dev.staffetta.budget;

/**
 * What a cluster did during a command. These are totals, so requests sent in parallel all count.
 *
 * @param actorRequests requests that an entity or a node call answered from another node
 * @param storeRequests reads, writes and barriers that a store sent to another node
 * @param confirmations reads that waited for a quorum to confirm their leader
 * @param entries Raft log entries; each is a round trip and an fsync
 */
record Cost(long actorRequests, long storeRequests, long confirmations, long entries) {
  long roundTrips() {
    return actorRequests + storeRequests + confirmations + entries;
  }

  Cost minus(Cost earlier) {
    return new Cost(
        actorRequests - earlier.actorRequests,
        storeRequests - earlier.storeRequests,
        confirmations - earlier.confirmations,
        entries - earlier.entries);
  }

  boolean isWithin(int maxRoundTrips, int maxFsyncs) {
    return roundTrips() <= maxRoundTrips && entries <= maxFsyncs;
  }

  @Override
  public String toString() {
    return "%d; %d (%d actor, %d store, %d confirm)"
        .formatted(roundTrips(), entries, actorRequests, storeRequests, confirmations);
  }
}
