package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.NodeView;
import dev.staffetta.placement.ClusterView.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the next steps so that every partition has its replicas, and replicas and leaders are
 * spread evenly over the nodes. Pure: the same view yields the same steps. It keeps no state, so
 * after any crash it continues from the current situation.
 *
 * <p>It follows three rules. No step leaves a partition without a quorum of live replicas. A node
 * that is merely down is not replaced, since it may return; an administrator declares when it will
 * not. Few replicas move at a time.
 */
public final class PlacementPlanner {
  /** Partitions that get a replica at the same time. */
  static final int MAX_MOVES = 2;

  /** The same, where there is little to copy. */
  static final int MAX_SMALL_MOVES = 4;

  /** Up to this size there is little to copy. */
  static final long SMALL_BYTES = 32L << 20;

  /** Leads that leave at the same time a node that is to lead nothing. */
  static final int MAX_EVACUATIONS = 4;

  private final ClusterView view;

  /** Partitions for which something is being done. */
  private final Set<Integer> busy;

  private final Map<String, Integer> replicas = new TreeMap<>();
  private final ReplicaSpacePlanner rooms;
  private final RaftMembershipPlanner membership;

  /** What is chosen, by partition. */
  private final Map<Integer, PlacementStep> steps = new LinkedHashMap<>();

  private PlacementPlanner(ClusterView view) {
    this.view = view;
    this.busy = view.running().stream().map(PlacementStep::partition).collect(Collectors.toSet());
    for (PartitionView partition : view.partitions()) {
      Set<String> having = new HashSet<>(partition.members());
      view.nodes().values().stream()
          .filter(node -> node.holds().containsKey(partition.number()))
          .forEach(node -> having.add(node.name()));
      having.forEach(node -> replicas.merge(node, 1, Integer::sum));
    }
    this.rooms = new ReplicaSpacePlanner(view);
    this.membership = new RaftMembershipPlanner(view, replicas, rooms);
  }

  /** The steps that are to begin now. */
  public static List<PlacementStep> plan(ClusterView view) {
    return new PlacementPlanner(view).plan();
  }

  /** Which partitions have too few replicas because they fit on no disk, in a line. */
  static Optional<String> diskSpaceWarning(ClusterView view) {
    PlacementPlanner planner = new PlacementPlanner(view);
    List<String> partitions = new ArrayList<>();
    Set<String> nodes = new TreeSet<>();
    for (PartitionView partition : view.partitions()) {
      List<String> full = planner.membership.nodesLackingSpace(partition);
      if (!full.isEmpty()) {
        partitions.add(Integer.toString(partition.number()));
        nodes.addAll(full);
      }
    }
    return partitions.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "partitions "
                + String.join(", ", partitions)
                + " get no further replica: they do not fit on the disks of "
                + String.join(", ", nodes));
  }

  private List<PlacementStep> plan() {
    List<PartitionView> idle = new ArrayList<>();
    Map<Integer, PlacementStep> needed = new LinkedHashMap<>();
    for (PartitionView partition : view.partitions()) {
      if (partition.leader().isPresent() && !busy.contains(partition.number())) {
        Optional<PlacementStep> next = membership.next(partition);
        next.ifPresentOrElse(
            step -> {
              needed.put(partition.number(), step);
              countNewcomer(partition, step);
            },
            () -> idle.add(partition));
      }
    }
    if (needed.isEmpty() && busy.isEmpty() && isWhole()) {
      even(idle).forEach(step -> needed.put(step.partition(), step));
    }
    choose(needed);
    dropLeftovers(needed);
    moveLeads(idle.stream().filter(p -> !steps.containsKey(p.number())).toList());
    return List.copyOf(steps.values());
  }

  /** So that the next newcomer is looked for elsewhere. */
  private void countNewcomer(PartitionView partition, PlacementStep step) {
    if (step instanceof PlacementStep.AddReplica add
        && !view.nodes().get(add.node()).holds().containsKey(partition.number())) {
      replicas.merge(add.node(), 1, Integer::sum);
      rooms.reserve(partition, add.node());
    }
  }

  /** Whether every node that has joined is there: nothing is evened out while one is away. */
  private boolean isWhole() {
    return view.nodes().values().stream()
        .allMatch(node -> node.isAlive() || !node.state().keepsReplicas());
  }

  /** Takes replicas from nodes that have two more than another one. */
  private List<PlacementStep> even(List<PartitionView> partitions) {
    Map<String, Integer> counts = counts();
    List<PlacementStep> moves = new ArrayList<>();
    List<PartitionView> left = new ArrayList<>(partitions);
    for (boolean isMoving = true; isMoving && moves.size() < MAX_SMALL_MOVES; ) {
      Optional<Move> move = move(counts, left);
      isMoving = move.isPresent();
      move.ifPresent(
          m -> {
            counts.merge(m.from(), -1, Integer::sum);
            counts.merge(m.to(), 1, Integer::sum);
            left.remove(m.partition());
            rooms.reserve(m.partition(), m.to());
            step(m).ifPresent(moves::add);
          });
    }
    return moves;
  }

  /** How many replicas that count each node has that takes more. */
  private Map<String, Integer> counts() {
    Map<String, Integer> counts = new TreeMap<>();
    view.nodes().values().stream()
        .filter(NodeView::takesReplicas)
        .forEach(node -> counts.put(node.name(), 0));
    for (PartitionView partition : view.partitions()) {
      partition.members().forEach(m -> counts.computeIfPresent(m, (node, count) -> count + 1));
    }
    return counts;
  }

  private record Move(PartitionView partition, String from, String to) {}

  /** First what was begun, then from where there is most to where there is least. */
  private Optional<Move> move(Map<String, Integer> counts, List<PartitionView> partitions) {
    return partitions.stream()
        .filter(p -> p.members().size() >= RaftMembershipPlanner.REPLICAS)
        .filter(p -> p.members().stream().allMatch(node -> membership.isCaughtUp(p, node)))
        .flatMap(
            p ->
                p.members().stream()
                    .filter(counts::containsKey)
                    .flatMap(
                        from ->
                            counts.keySet().stream()
                                .filter(to -> !p.members().contains(to))
                                .filter(to -> counts.get(from) - counts.get(to) >= 2)
                                .filter(to -> rooms.fits(p, to))
                                .map(to -> new Move(p, from, to))))
        .min(
            Comparator.<Move, Boolean>comparing(m -> !view.isReplicaAlive(m.partition(), m.to()))
                .thenComparing(m -> counts.get(m.to()) - counts.get(m.from()))
                .thenComparing(m -> m.partition().leader().equals(Optional.of(m.from())))
                .thenComparing(m -> m.partition().bytes()));
  }

  private Optional<PlacementStep> step(Move move) {
    return move.partition().leader().equals(Optional.of(move.from()))
        ? membership.transferLeadership(move.partition(), move.from())
        : Optional.of(membership.addMember(move.partition(), move.to(), Optional.of(move.from())));
  }

  /** As many as may be done at a time; what was begun goes first. */
  private void choose(Map<Integer, PlacementStep> needed) {
    int large = 0;
    int all = 0;
    Map<String, Integer> inbound = new TreeMap<>();
    for (PlacementStep step : view.running()) {
      if (brings(step)) {
        all++;
        large += isSmall(step) ? 0 : 1;
        newcomers(step).forEach(node -> inbound.merge(node, isSmall(step) ? 1 : 4, Integer::sum));
      }
    }
    List<PlacementStep> ordered =
        needed.values().stream()
            .sorted(Comparator.comparing(step -> step instanceof PlacementStep.AddReplica))
            .toList();
    for (PlacementStep step : ordered) {
      boolean isLarge = !isSmall(step);
      int weight = isLarge ? MAX_SMALL_MOVES : 1;
      boolean fits =
          !brings(step)
              || (all < (isLarge ? MAX_MOVES : MAX_SMALL_MOVES)
                  && (!isLarge || large < MAX_MOVES)
                  && newcomers(step).stream()
                      .allMatch(n -> inbound.getOrDefault(n, 0) + weight <= MAX_SMALL_MOVES));
      if (fits) {
        steps.put(step.partition(), step);
        if (brings(step)) {
          all++;
          large += isLarge ? 1 : 0;
          newcomers(step).forEach(node -> inbound.merge(node, weight, Integer::sum));
        }
      }
    }
  }

  /** Whether data is copied, now or next. */
  private boolean brings(PlacementStep step) {
    return !newcomers(step).isEmpty();
  }

  private List<String> newcomers(PlacementStep step) {
    if (step instanceof PlacementStep.AddReplica add) {
      return List.of(add.node());
    }
    if (step instanceof PlacementStep.SetPeers set) {
      return set.peers().stream()
          .filter(node -> !partition(step).members().contains(node))
          .toList();
    }
    return List.of();
  }

  private boolean isSmall(PlacementStep step) {
    return partition(step).bytes() <= SMALL_BYTES;
  }

  private PartitionView partition(PlacementStep step) {
    return view.partitions().get(step.partition());
  }

  /** Replicas that neither count nor are about to. */
  private void dropLeftovers(Map<Integer, PlacementStep> needed) {
    Map<String, Integer> counts = counts();
    for (PartitionView partition : view.partitions()) {
      int number = partition.number();
      if (partition.leader().isPresent() && !busy.contains(number) && !needed.containsKey(number)) {
        view.nodes().values().stream()
            .filter(NodeView::isAlive)
            .filter(n -> n.holds().containsKey(number) || n.ailing().contains(number))
            .filter(node -> !partition.members().contains(node.name()))
            .filter(node -> !isAwaited(partition, node, counts))
            .findFirst()
            .ifPresent(
                node -> steps.put(number, new PlacementStep.DropReplica(number, node.name())));
      }
    }
  }

  /** Whether a replica was made in order to take the place of one on a node that has many. */
  private boolean isAwaited(PartitionView partition, NodeView node, Map<String, Integer> counts) {
    return node.takesReplicas()
        && rooms.fits(partition, node.name())
        && !node.ailing().contains(partition.number())
        && partition.members().stream()
            .filter(counts::containsKey)
            .anyMatch(member -> counts.get(member) - counts.get(node.name()) >= 2);
  }

  private void moveLeads(List<PartitionView> movable) {
    LeaderBalancer balance = new LeaderBalancer(view, membership, movable);
    long moving =
        view.running().stream().filter(s -> s instanceof PlacementStep.TransferLeadership).count();
    balance.evacuationSteps().stream()
        .limit(Math.max(0, MAX_EVACUATIONS - moving))
        .forEach(step -> steps.put(step.partition(), step));
    boolean isMoving =
        moving > 0
            || steps.values().stream().anyMatch(s -> s instanceof PlacementStep.TransferLeadership);
    if (view.mayEven() && !isMoving) {
      balance.balancingStep().ifPresent(step -> steps.put(step.partition(), step));
    }
  }
}
