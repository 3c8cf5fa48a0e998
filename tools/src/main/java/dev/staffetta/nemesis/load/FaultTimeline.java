package dev.staffetta.nemesis.load;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records when each node was affected by a fault, so that clients can tell expected session losses
 * from violations. Thread-safe.
 */
public final class FaultTimeline {
  private record Time(long from, long to) {}

  private final Map<String, List<Time>> times = new HashMap<>();
  private final Map<String, Long> open = new HashMap<>();

  /** Starts a period in which failures of this node are tolerated. */
  public synchronized void begin(String node, long now) {
    open.putIfAbsent(node, now);
  }

  /** Sets the time by which the node must be healthy again. */
  public synchronized void end(String node, long then) {
    Long from = open.remove(node);
    if (from != null) {
      times.computeIfAbsent(node, n -> new ArrayList<>()).add(new Time(from, then));
    }
  }

  /** Extends the grace period of a node that is slow to recover. */
  public synchronized void prolong(String node, long from, long to) {
    times.computeIfAbsent(node, n -> new ArrayList<>()).add(new Time(from, to));
  }

  /** Whether any of these nodes is under a fault or still recovering. */
  public synchronized boolean areAny(Collection<String> nodes, long now) {
    return nodes.stream().anyMatch(node -> excuse(node, now, now));
  }

  /** Whether a fault affected the node at any time in this interval. */
  public synchronized boolean excuse(String node, long from, long now) {
    return open.containsKey(node)
        || times.getOrDefault(node, List.of()).stream()
            .anyMatch(t -> t.from() <= now && t.to() >= from);
  }
}
