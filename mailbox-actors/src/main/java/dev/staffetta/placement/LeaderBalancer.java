package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.NodeView;
import dev.staffetta.placement.ClusterView.PartitionView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Chooses leadership transfers so that all nodes lead equally many partitions. Pure. */
final class LeaderBalancer {
  private final ClusterView view;

  /** Partitions whose leadership may be transferred. */
  private final List<PartitionView> movablePartitions;

  /** The number of partitions led by each node that is eligible to lead. */
  private final Map<String, Integer> leaderCounts = new TreeMap<>();

  private final Map<String, List<PartitionView>> movableByLeader;

  LeaderBalancer(ClusterView view, List<PartitionView> movablePartitions) {
    this.view = view;
    this.movablePartitions = movablePartitions;
    this.movableByLeader =
        movablePartitions.stream().collect(Collectors.groupingBy(p -> p.leader().orElseThrow()));
    view.nodes().values().stream()
        .filter(NodeView::takesLeaders)
        .forEach(node -> leaderCounts.put(node.name(), 0));
    view.partitions().stream()
        .flatMap(partition -> partition.leader().stream())
        .forEach(leader -> leaderCounts.computeIfPresent(leader, (node, count) -> count + 1));
  }

  /**
   * Transfers the leaderships of nodes that should lead nothing, each to the node that leads the
   * fewest.
   */
  List<PlacementStep> evacuationSteps() {
    List<PlacementStep> steps = new ArrayList<>();
    for (PartitionView partition : movablePartitions) {
      String leader = partition.leader().orElseThrow();
      if (!leaderCounts.containsKey(leader)) {
        successors(partition)
            .min(Comparator.comparing(leaderCounts::get))
            .ifPresent(
                to -> {
                  leaderCounts.merge(to, 1, Integer::sum);
                  steps.add(new PlacementStep.TransferLeadership(partition.number(), leader, to));
                });
      }
    }
    return steps;
  }

  /**
   * The next leadership transfer, if some node leads two more partitions than another that can be
   * reached by a chain of transfers. The chain's last transfer goes first, so no node ever leads
   * more than the current maximum.
   */
  Optional<PlacementStep> balancingStep() {
    int fewest = leaderCounts.values().stream().min(Comparator.naturalOrder()).orElse(0);
    return leaderCounts.keySet().stream()
        .filter(node -> leaderCounts.get(node) >= fewest + 2)
        .sorted(Comparator.<String, Integer>comparing(leaderCounts::get).reversed())
        .flatMap(node -> chainFrom(node).stream())
        .findFirst();
  }

  private Optional<PlacementStep> chainFrom(String busiest) {
    Map<String, PlacementStep.TransferLeadership> transferInto = new HashMap<>();
    Deque<String> queue = new ArrayDeque<>(List.of(busiest));
    while (!queue.isEmpty()) {
      String node = queue.poll();
      if (leaderCounts.get(node) <= leaderCounts.get(busiest) - 2) {
        return Optional.of(transferInto.get(node));
      }
      for (PartitionView partition : movableByLeader.getOrDefault(node, List.of())) {
        successors(partition)
            .filter(to -> !to.equals(busiest) && !transferInto.containsKey(to))
            .forEach(
                to -> {
                  transferInto.put(
                      to, new PlacementStep.TransferLeadership(partition.number(), node, to));
                  queue.add(to);
                });
      }
    }
    return Optional.empty();
  }

  private java.util.stream.Stream<String> successors(PartitionView partition) {
    return partition.members().stream()
        .filter(node -> !partition.leader().equals(Optional.of(node)))
        .filter(node -> leaderCounts.containsKey(node) && view.isCaughtUp(partition, node));
  }
}
