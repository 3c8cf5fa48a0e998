package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.NodeView;
import dev.staffetta.placement.ClusterView.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks which replicas fit on which nodes' disks, allowing for replicas that are being copied or
 * about to be. Belongs to one plan.
 */
final class ReplicaSpacePlanner {
  private final ClusterView view;

  /** What is still to come to each node, by partition. */
  private final Map<String, Map<Integer, Long>> promised = new HashMap<>();

  private final Map<Integer, List<String>> waiting = new HashMap<>();
  private final Map<Integer, List<String>> damaged = new HashMap<>();

  ReplicaSpacePlanner(ClusterView view) {
    this.view = view;
    for (NodeView node : view.nodes().values()) {
      node.holds().keySet().forEach(number -> noteUnlessMember(waiting, number, node.name()));
      node.ailing().forEach(number -> noteUnlessMember(damaged, number, node.name()));
    }
    waiting.forEach(
        (number, nodes) -> nodes.forEach(node -> reserve(view.partitions().get(number), node)));
    view.running().stream()
        .filter(step -> step instanceof PlacementStep.AddReplica)
        .forEach(step -> reserve(view.partitions().get(step.partition()), step.node()));
  }

  /** The nodes with a replica that is not a member: it waits to become one, or is left over. */
  List<String> waitingReplicas(PartitionView partition) {
    return waiting.getOrDefault(partition.number(), List.of());
  }

  /** The nodes with a replica that is not a member and cannot run. */
  List<String> damagedLeftovers(PartitionView partition) {
    return damaged.getOrDefault(partition.number(), List.of());
  }

  /** A node is to get a replica. */
  void reserve(PartitionView partition, String node) {
    long missing = missing(partition, node);
    if (missing > 0) {
      promised.computeIfAbsent(node, n -> new HashMap<>()).put(partition.number(), missing);
    }
  }

  /** Whether a replica fits on a node, beside all that is promised to it. */
  boolean fits(PartitionView partition, String node) {
    long missing = missing(partition, node);
    return missing == 0 || missing + others(partition, node) <= view.nodes().get(node).roomBytes();
  }

  private void noteUnlessMember(Map<Integer, List<String>> index, int partition, String node) {
    if (!view.partitions().get(partition).members().contains(node)) {
      index.computeIfAbsent(partition, number -> new ArrayList<>()).add(node);
    }
  }

  private long others(PartitionView partition, String node) {
    return promised.getOrDefault(node, Map.of()).entrySet().stream()
        .filter(other -> other.getKey() != partition.number())
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Of what a replica has, the node may have some already. */
  private long missing(PartitionView partition, String node) {
    NodeView there = view.nodes().get(node);
    long has = there == null ? 0 : there.holds().getOrDefault(partition.number(), 0L);
    return Math.max(0, partition.bytes() - has);
  }
}
