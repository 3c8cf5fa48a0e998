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

  private final Map<NodeAddress, String> clusterIdByNode = new ConcurrentHashMap<>();

  /** Records a node that has asked for admission, if it has data. */
  void add(JoinCandidate caller) {
    if (clusterIdByNode.size() < MAX_NODES) {
      caller.cluster().ifPresent(cluster -> clusterIdByNode.put(caller.address(), cluster));
    }
  }

  /** The recorded nodes with data of the given cluster, or of any cluster if none is given. */
  List<NodeAddress> of(Optional<String> cluster) {
    return clusterIdByNode.entrySet().stream()
        .filter(caller -> cluster.map(caller.getValue()::equals).orElse(true))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
