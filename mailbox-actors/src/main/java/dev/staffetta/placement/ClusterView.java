package dev.staffetta.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The self-reported status of all nodes and partitions: the only input of a placement plan.
 *
 * @param nodes by name
 * @param running steps that nodes have been told and have not finished
 * @param mayEven whether leaders may be evened out now; they are moved one after the other
 */
public record ClusterView(
    SortedMap<String, NodeView> nodes,
    List<PartitionView> partitions,
    Set<PlacementStep> running,
    boolean mayEven) {
  /** Entries that a replica which is to lead may be behind: some tenths of a second. */
  static final long MAX_LAG_ENTRIES = 500;

  public ClusterView {
    nodes = new TreeMap<>(nodes);
    partitions = List.copyOf(partitions);
    running = Set.copyOf(running);
  }

  /**
   * A node.
   *
   * @param isForced its removal goes on where only dead replicas would be left
   * @param isAlive it has reported of late
   * @param isAbandoned it has been down for longer than the self-healing delay
   * @param hasRoom its disk takes more, and it is not about to stop
   * @param roomBytes of partitions that may still come to its disk
   * @param capacityBytes its replicas and the free space beside them
   * @param holds partitions of which it has a replica that runs, whether it counts or not, with its
   *     bytes
   * @param ailing partitions of which it has a replica that cannot run
   * @param lost partitions of which it has had none that runs for a while
   */
  public record NodeView(
      String name,
      DesiredNodeState state,
      NodeProfile profile,
      boolean isForced,
      boolean isAlive,
      boolean isAbandoned,
      boolean hasRoom,
      long roomBytes,
      long capacityBytes,
      Map<Integer, Long> holds,
      Set<Integer> ailing,
      Set<Integer> lost) {
    public NodeView {
      holds = Map.copyOf(holds);
      ailing = Set.copyOf(ailing);
      lost = Set.copyOf(lost);
    }

    boolean takesReplicas() {
      return state == DesiredNodeState.JOINED && isAlive && hasRoom;
    }

    /** Whether balancing may take replicas from it. A drained node keeps its own. */
    boolean givesReplicas() {
      return state == DesiredNodeState.JOINED && isAlive;
    }

    boolean keepsReplicas() {
      return state.keepsReplicas() && !isAbandoned;
    }

    boolean takesLeaders() {
      return takesReplicas() && !profile.isTiebreaker();
    }
  }

  /**
   * A partition.
   *
   * @param leader empty: none is known, so nothing can be done for it
   * @param members the nodes that have replicas, as the leader says
   * @param moved those of them that are reached elsewhere than the group has written down
   * @param lags how many entries each follower is behind, as the leader says
   * @param bytes of one replica
   * @param isCleaningUp after a split, so that it is larger than it will be
   */
  public record PartitionView(
      int number,
      Optional<String> leader,
      List<String> members,
      Set<String> moved,
      Map<String, Long> lags,
      long bytes,
      boolean isCleaningUp) {
    public PartitionView {
      members = List.copyOf(members);
      moved = Set.copyOf(moved);
      lags = Map.copyOf(lags);
    }
  }

  /** Whether a replica is there: its node lives and has it. */
  boolean isReplicaAlive(PartitionView partition, String node) {
    NodeView there = nodes.get(node);
    return there != null && there.isAlive() && there.holds().containsKey(partition.number());
  }

  /** Whether a replica lives and is nearly as far as the leader. */
  boolean isCaughtUp(PartitionView partition, String node) {
    return isReplicaAlive(partition, node)
        && (partition.leader().equals(Optional.of(node))
            || partition.lags().getOrDefault(node, Long.MAX_VALUE) <= MAX_LAG_ENTRIES);
  }

  /** Whether a node is there, and has lost the replica that it should have. */
  boolean isLost(PartitionView partition, String node) {
    NodeView there = nodes.get(node);
    return there != null && there.isAlive() && there.lost().contains(partition.number());
  }

  /** Whether more than half of some nodes have a replica that is there. */
  boolean hasQuorum(PartitionView partition, List<String> members) {
    return members.stream().filter(node -> isReplicaAlive(partition, node)).count() * 2
        > members.size();
  }

  /** Whether a node's replicas stay there. One that has not reported yet keeps them. */
  boolean keepsReplicas(String node) {
    return !nodes.containsKey(node) || nodes.get(node).keepsReplicas();
  }

  /** How many replicas the settings ask for. */
  int wantedReplicas() {
    return nodes.values().stream()
        .filter(node -> node.state().keepsReplicas())
        .mapToInt(node -> node.profile().replicas())
        .max()
        .orElse(NodeProfile.DEFAULT.replicas());
  }

  /** How many of some nodes are in a node's zone. */
  int countInZoneOf(String node, List<String> among) {
    String zone = failureDomain(node);
    return (int) among.stream().filter(other -> failureDomain(other).equals(zone)).count();
  }

  /** Whether two replicas of a partition are in one zone. */
  boolean sharesZones(PartitionView partition) {
    return partition.members().stream().map(this::failureDomain).distinct().count()
        < partition.members().size();
  }

  String failureDomain(String node) {
    return nodes.containsKey(node) ? nodes.get(node).profile().failureDomain(node) : node;
  }

  boolean isAlive(String node) {
    return nodes.containsKey(node) && nodes.get(node).isAlive();
  }
}
