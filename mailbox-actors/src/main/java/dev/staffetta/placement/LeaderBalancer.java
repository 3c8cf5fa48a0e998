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

  /** Partitions whose lead may be moved. */
  private final List<PartitionView> movable;

  /** How many partitions each node leads that may lead. */
  private final Map<String, Integer> leads = new TreeMap<>();

  private final Map<String, List<PartitionView>> movableByLeader;

  LeaderBalancer(ClusterView view, List<PartitionView> movable) {
    this.view = view;
    this.movable = movable;
    this.movableByLeader =
        movable.stream().collect(Collectors.groupingBy(p -> p.leader().orElseThrow()));
    view.nodes().values().stream()
        .filter(NodeView::takesLeaders)
        .forEach(node -> leads.put(node.name(), 0));
    view.partitions().stream()
        .flatMap(partition -> partition.leader().stream())
        .forEach(leader -> leads.computeIfPresent(leader, (node, count) -> count + 1));
  }

  /** The leads of nodes that are to lead nothing, each to whoever leads least. */
  List<PlacementStep> evacuationSteps() {
    List<PlacementStep> steps = new ArrayList<>();
    for (PartitionView partition : movable) {
      String leader = partition.leader().orElseThrow();
      if (!leads.containsKey(leader)) {
        successors(partition)
            .min(Comparator.comparing(leads::get))
            .ifPresent(
                to -> {
                  leads.merge(to, 1, Integer::sum);
                  steps.add(new PlacementStep.TransferLeadership(partition.number(), leader, to));
                });
      }
    }
    return steps;
  }

  /**
   * One lead that is to go to another node, if some node leads two more than another one to which
   * one can be passed on, directly or over nodes between, whose number stays the same. The last of
   * such a chain goes first: so no node ever leads more than the one that led most.
   */
  Optional<PlacementStep> balancingStep() {
    int fewest = leads.values().stream().min(Comparator.naturalOrder()).orElse(0);
    return leads.keySet().stream()
        .filter(node -> leads.get(node) >= fewest + 2)
        .sorted(Comparator.<String, Integer>comparing(leads::get).reversed())
        .flatMap(node -> chainFrom(node).stream())
        .findFirst();
  }

  private Optional<PlacementStep> chainFrom(String most) {
    Map<String, PlacementStep.TransferLeadership> cameBy = new HashMap<>();
    Deque<String> next = new ArrayDeque<>(List.of(most));
    while (!next.isEmpty()) {
      String node = next.poll();
      if (leads.get(node) <= leads.get(most) - 2) {
        return Optional.of(cameBy.get(node));
      }
      for (PartitionView partition : movableByLeader.getOrDefault(node, List.of())) {
        successors(partition)
            .filter(to -> !to.equals(most) && !cameBy.containsKey(to))
            .forEach(
                to -> {
                  cameBy.put(
                      to, new PlacementStep.TransferLeadership(partition.number(), node, to));
                  next.add(to);
                });
      }
    }
    return Optional.empty();
  }

  private java.util.stream.Stream<String> successors(PartitionView partition) {
    return partition.members().stream()
        .filter(node -> !partition.leader().equals(Optional.of(node)))
        .filter(node -> leads.containsKey(node) && view.isCaughtUp(partition, node));
  }
}
