package dev.staffetta.nemesis.history;

import java.util.Set;

/**
 * A period during which a minority of nodes was isolated.
 *
 * @param isForgotten whether data in flight was dropped on healing, so that failed requests cannot
 *     take effect later
 */
public record NetworkPartitionPeriod(Set<String> nodes, TimeSpan span, boolean isForgotten) {
  /** Data in flight when the links are cut may still arrive within this time. */
  private static final long MARGIN_NANOS = 500_000_000L;

  public NetworkPartitionPeriod {
    nodes = Set.copyOf(nodes);
  }

  /** Whether the attempt ran entirely on the isolated side during this period. */
  public boolean holds(Attempt attempt) {
    return nodes.contains(attempt.node())
        && attempt.span().began() > span.began() + MARGIN_NANOS
        && attempt.span().ended() < span.ended() - MARGIN_NANOS;
  }
}
