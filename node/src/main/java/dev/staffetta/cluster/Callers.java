package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Nodes with data that have asked this one for admission. A node that is its own only seed and has
 * lost its disk finds its cluster through them. Thread-safe.
 */
final class Callers {
  private static final int MAX_NODES = 32;

  private final Map<NodeAddress, String> clusters = new ConcurrentHashMap<>();

  /** Notes a node that has asked. */
  void add(JoinCandidate caller) {
    if (clusters.size() < MAX_NODES) {
      caller.cluster().ifPresent(cluster -> clusters.put(caller.address(), cluster));
    }
  }

  /** Those with data of a cluster; of any, if none is named. */
  List<NodeAddress> of(Optional<String> cluster) {
    return clusters.entrySet().stream()
        .filter(caller -> cluster.map(caller.getValue()::equals).orElse(true))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
