package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.NodeView;
import dev.staffetta.placement.ClusterView.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plans the next membership change of a single partition's Raft group: removing a lost replica,
 * updating the address of a node that moved, replacing a replica on a departing node, or adding a
 * missing one. Pure.
 */
final class RaftMembershipPlanner {

  private final ClusterView view;

  /** Includes the replicas that are being made. */
  private final NodeLoads loads;

  private final ReplicaSpacePlanner rooms;
  private final int wantedReplicas;
  private final int replicationFactor;

  RaftMembershipPlanner(ClusterView view, ReplicaSpacePlanner rooms) {
    this.view = view;
    this.rooms = rooms;
    this.loads = new NodeLoads(view);
    view.partitions().forEach(p -> rooms.waitingReplicas(p).forEach(node -> loads.add(p, node)));
    this.wantedReplicas = view.wantedReplicas();
    long usable =
        view.nodes().values().stream().filter(node -> node.state().keepsReplicas()).count();
    this.replicationFactor = (int) Math.max(1, Math.min(wantedReplicas, usable));
  }

  /** How many replicas a partition is to have. */
  int replicationFactor() {
    return replicationFactor;
  }

  /** The next step of a partition that has a leader; empty: it is as it should be, or must wait. */
  Optional<PlacementStep> next(PartitionView partition) {
    Optional<String> lost =
        partition.members().stream().filter(node -> view.isLost(partition, node)).findFirst();
    if (lost.isPresent()) {
      return without(partition, lost.get());
    }
    if (isToBeWrittenAnew(partition)) {
      return Optional.of(
          new PlacementStep.SetPeers(
              partition.number(), partition.leader().orElseThrow(), partition.members()));
    }
    List<String> leaving =
        partition.members().stream()
            .filter(node -> !view.keepsReplicas(node))
            .sorted(
                Comparator.<String, Boolean>comparing(view::isAlive)
                    .thenComparing(node -> partition.leader().equals(Optional.of(node))))
            .toList();
    int staying = partition.members().size() - leaving.size();
    if (staying < replicationFactor()) {
      Optional<String> newcomer = newcomer(partition);
      if (newcomer.isPresent()) {
        reserve(partition, newcomer.get());
        return leaving.isEmpty() || partition.members().size() < wantedReplicas
            ? Optional.of(addMember(partition, newcomer.get(), Optional.empty()))
            : replace(partition, leaving.get(0), newcomer.get());
      }
      // Somebody is to have one more, and cannot now: what there is stays so long.
      return leaving.stream()
          .filter(this::isForced)
          .findFirst()
          .flatMap(node -> without(partition, node));
    }
    if (!leaving.isEmpty()) {
      return without(partition, leaving.get(0));
    }
    return partition.members().size() > replicationFactor()
        ? fewer(partition).flatMap(node -> without(partition, node))
        : Optional.empty();
  }

  /**
   * Whether a node has come back with another address, which its group has to learn: nodes find it
   * there meanwhile because they were told, but one that starts knows only what the group says. A
   * lone replica writes its own down.
   */
  private boolean isToBeWrittenAnew(PartitionView partition) {
    return partition.members().size() > 1
        && partition.moved().stream().anyMatch(view::isAlive)
        && view.hasQuorum(partition, partition.members());
  }

  private Optional<PlacementStep> replace(PartitionView partition, String old, String newcomer) {
    if (!partition.leader().equals(Optional.of(old))) {
      return Optional.of(addMember(partition, newcomer, Optional.of(old)));
    }
    return transferLeadership(partition, old);
  }

  /** Makes a node a member in place of another one, or beside those there are. */
  PlacementStep addMember(PartitionView partition, String newcomer, Optional<String> instead) {
    if (!view.isReplicaAlive(partition, newcomer)) {
      return new PlacementStep.AddReplica(partition.number(), newcomer);
    }
    List<String> members = new ArrayList<>(partition.members());
    instead.ifPresent(members::remove);
    members.add(newcomer);
    return new PlacementStep.SetPeers(
        partition.number(), partition.leader().orElseThrow(), members);
  }

  private Optional<PlacementStep> without(PartitionView partition, String node) {
    if (partition.leader().equals(Optional.of(node))) {
      return transferLeadership(partition, node);
    }
    List<String> rest = partition.members().stream().filter(m -> !m.equals(node)).toList();
    if (view.hasQuorum(partition, rest)) {
      return Optional.of(
          new PlacementStep.SetPeers(partition.number(), partition.leader().orElseThrow(), rest));
    }
    return isForced(node) ? withoutDead(partition, node) : Optional.empty();
  }

  private boolean isForced(String node) {
    NodeView there = view.nodes().get(node);
    return there != null && there.isForced();
  }

  /** So that a node can go by force, the dead among those that stay go first. */
  private Optional<PlacementStep> withoutDead(PartitionView partition, String leaving) {
    return partition.members().stream()
        .filter(node -> !node.equals(leaving) && !view.isAlive(node))
        .findFirst()
        .map(dead -> partition.members().stream().filter(m -> !m.equals(dead)).toList())
        .filter(rest -> view.hasQuorum(partition, rest))
        .map(
            rest ->
                new PlacementStep.SetPeers(
                    partition.number(), partition.leader().orElseThrow(), rest));
  }

  /** To a replica that is nearly as far, best on a node that is to lead. */
  Optional<PlacementStep> transferLeadership(PartitionView partition, String from) {
    return partition.members().stream()
        .filter(node -> !node.equals(from) && view.isCaughtUp(partition, node))
        .filter(view::keepsReplicas)
        .min(
            Comparator.<String, Boolean>comparing(node -> !view.nodes().get(node).takesLeaders())
                .thenComparingDouble(loads::of))
        .map(to -> new PlacementStep.TransferLeadership(partition.number(), from, to));
  }

  /**
   * The node that is to get a replica, among those where it fits: in the zone with the fewest of
   * the partition's replicas, then one that already waits with it, then the emptiest.
   */
  private Optional<String> newcomer(PartitionView partition) {
    List<String> staying = partition.members().stream().filter(view::keepsReplicas).toList();
    return view.nodes().values().stream()
        .filter(NodeView::takesReplicas)
        .filter(node -> !partition.members().contains(node.name()))
        .filter(node -> !node.ailing().contains(partition.number()))
        .filter(node -> rooms.fits(partition, node.name()))
        .min(
            Comparator.<NodeView>comparingInt(node -> view.countInZoneOf(node.name(), staying))
                .thenComparing(node -> !node.holds().containsKey(partition.number()))
                .thenComparingDouble(node -> loads.with(partition, node.name())))
        .map(NodeView::name);
  }

  /** So that the next partition's newcomer is looked for elsewhere. */
  private void reserve(PartitionView partition, String newcomer) {
    if (!view.isReplicaAlive(partition, newcomer)) {
      loads.add(partition, newcomer);
      rooms.reserve(partition, newcomer);
    }
  }

  /** The nodes on whose disks alone it depends that a partition gets no further replica. */
  List<String> nodesLackingSpace(PartitionView partition) {
    return partition.leader().isPresent()
            && partition.members().size() < replicationFactor()
            && newcomer(partition).isEmpty()
        ? view.nodes().values().stream()
            .filter(NodeView::takesReplicas)
            .map(NodeView::name)
            .filter(node -> !partition.members().contains(node))
            .filter(node -> !rooms.fits(partition, node))
            .toList()
        : List.of();
  }

  /**
   * Of too many replicas the one to go: a dead one, else in a crowded zone, else on a full node.
   */
  private Optional<String> fewer(PartitionView partition) {
    return partition.members().stream()
        .filter(node -> !partition.leader().equals(Optional.of(node)))
        .max(
            Comparator.<String, Boolean>comparing(node -> !view.isAlive(node))
                .thenComparingInt(node -> view.countInZoneOf(node, partition.members()))
                .thenComparingDouble(loads::of));
  }
}
