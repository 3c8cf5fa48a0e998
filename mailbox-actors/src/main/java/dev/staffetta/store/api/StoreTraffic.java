package dev.staffetta.store.api;

import java.util.Collection;

/**
 * Counters of a node's store activity since it was opened. They only increase.
 *
 * @param answeredEntries log entries that this node submitted and got a reply for
 * @param nanosToAnswer total latency of those entries, from submission to reply
 * @param appliedBytes size of the entries applied to the local replicas, whichever node wrote them
 */
public record StoreTraffic(long answeredEntries, long nanosToAnswer, long appliedBytes) {
  public static StoreTraffic sum(Collection<StoreTraffic> all) {
    return new StoreTraffic(
        all.stream().mapToLong(StoreTraffic::answeredEntries).sum(),
        all.stream().mapToLong(StoreTraffic::nanosToAnswer).sum(),
        all.stream().mapToLong(StoreTraffic::appliedBytes).sum());
  }
}
