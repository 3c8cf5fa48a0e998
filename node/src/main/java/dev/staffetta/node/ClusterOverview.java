package dev.staffetta.node;

import dev.staffetta.admin.cluster.ClusterStatus.BalanceStatus;
import dev.staffetta.admin.cluster.ClusterStatus.MoveStatus;
import dev.staffetta.admin.cluster.ClusterStatus.NodeStatus;
import dev.staffetta.admin.cluster.ClusterStatus.PlacementStatus;
import dev.staffetta.admin.cluster.ClusterStatus.ReplicaStatus;
import dev.staffetta.admin.cluster.ClusterStatus.SplitStatus;
import dev.staffetta.admin.cluster.ClusterStatus.VerificationStatus;
import dev.staffetta.placement.ClusterNodeService.NodeMember;
import dev.staffetta.placement.DesiredNodeState;
import dev.staffetta.placement.NodeProfile;
import dev.staffetta.placement.NodeRecord;
import dev.staffetta.placement.NodeStatusReport;
import dev.staffetta.placement.PlacementStep;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.keys.PartitionLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Combines the nodes' own reports into the view that {@code status} shows. Has no side effects.
 *
 * @param members those in the actors' cluster
 * @param records what is wanted of each node; none: nobody can tell now
 * @param lastHeard when this node last heard of each other one, if it ever did
 */
record ClusterOverview(
    List<NodeMember> members, List<NodeRecord> records, Map<String, Instant> lastHeard) {
  /** In Pekko's word's place: the node is in no actors' cluster. */
  private static final String NO_MEMBER = "none";

  /** About what is batched for a follower under full load; for leaders that report no more. */
  private static final long MAX_LAG_ENTRIES = 256;

  /** A replica must apply what it has before it can serve as the leader. */
  private static final long MAX_UNAPPLIED_ENTRIES = 2_000;

  /**
   * What a node knows that has opened its store and waits for its cluster.
   *
   * @param self how it stands
   */
  static ClusterOverview ofWaitingNode(NodeStatusReport self, Map<String, Instant> lastHeard) {
    return new ClusterOverview(
        List.of(new NodeMember(self.node(), NO_MEMBER, false, Optional.of(self))),
        List.of(),
        lastHeard);
  }

  /** All nodes: members, and those that should be. */
  List<NodeStatus> nodes() {
    Set<String> names = new TreeSet<>();
    members.forEach(member -> names.add(member.node()));
    records.forEach(node -> names.add(node.node()));
    reports().stream()
        .flatMap(report -> report.partitions().stream())
        .flatMap(partition -> partition.peers().stream())
        .forEach(peer -> names.add(peer.node()));
    var partitions = partitions();
    return names.stream().map(name -> node(name, partitions)).toList();
  }

  /** How even they are; a node that is drained or leaves is not to have its share. */
  List<BalanceStatus> balance() {
    List<NodeStatus> up = nodes().stream().filter(node -> node.state().equals("up")).toList();
    List<NodeStatus> leaders =
        up.stream()
            .filter(node -> node.placement().filter(PlacementStatus::tiebreaker).isEmpty())
            .toList();
    return up.isEmpty()
        ? List.of()
        : List.of(
            balance("replicas", up, NodeStatus::replicas),
            balance("leads", leaders.isEmpty() ? up : leaders, NodeStatus::leads),
            balance("bytes", up, NodeStatus::bytes));
  }

  private static BalanceStatus balance(
      String of, List<NodeStatus> nodes, ToLongFunction<NodeStatus> amount) {
    NodeStatus most = nodes.stream().max(Comparator.comparingLong(amount)).orElseThrow();
    double mean = nodes.stream().mapToLong(amount).average().orElseThrow();
    long highest = amount.applyAsLong(most);
    double overMean = mean == 0 ? 0 : Math.round((highest / mean - 1) * 1_000) / 10.0;
    return new BalanceStatus(of, highest, most.name(), mean, overMean);
  }

  private NodeStatus node(
      String name, List<dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus> partitions) {
    Optional<NodeMember> member = members.stream().filter(m -> m.node().equals(name)).findFirst();
    Optional<NodeStatusReport> report = member.flatMap(NodeMember::report);
    Optional<NodeRecord> record = records.stream().filter(r -> r.node().equals(name)).findFirst();
    List<PartitionStatus> replicas =
        report.map(NodeStatusReport::partitions).orElse(List.of()).stream()
            .filter(PartitionStatus::hasReplica)
            .toList();
    Set<Integer> counted =
        partitions.stream()
            .filter(p -> p.replicas().stream().anyMatch(r -> r.node().equals(name)))
            .map(dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus::number)
            .collect(Collectors.toSet());
    return new NodeStatus(
        name,
        state(member, report, record),
        record.map(r -> word(r.state())).orElse("unknown"),
        member.map(NodeMember::status).orElse(NO_MEMBER),
        member.filter(NodeMember::isReachable).isPresent(),
        report.map(NodeStatusReport::version).orElse(""),
        report.map(NodeStatusReport::pid).orElse(0L),
        report.map(NodeStatusReport::uptimeSeconds).orElse(0L),
        (int) replicas.stream().filter(PartitionStatus::leads).count(),
        counted.size(),
        replicas.stream().mapToLong(PartitionStatus::diskBytes).sum(),
        report.map(r -> r.space().freeBytes()).orElse(0L),
        report.map(r -> r.space().totalBytes()).orElse(0L),
        report.map(r -> r.space().roomBytes()).orElse(0L),
        Optional.ofNullable(lastHeard.get(name)).map(Instant::toString),
        record
            .flatMap(NodeRecord::reportedProfile)
            .or(() -> report.flatMap(NodeStatusReport::profile))
            .map(profile -> placement(name, profile)),
        report
            .flatMap(NodeStatusReport::clock)
            .map(clock -> clock.offsetMillis() / 1000)
            .orElse(0L));
  }

  private static PlacementStatus placement(String node, NodeProfile profile) {
    return new PlacementStatus(
        profile.zone(),
        profile.isTiebreaker(),
        profile.failureDomain(node),
        profile.replicas(),
        profile.selfHealAfterSeconds());
  }

  private static String state(
      Optional<NodeMember> member, Optional<NodeStatusReport> report, Optional<NodeRecord> record) {
    DesiredNodeState wanted = record.map(NodeRecord::state).orElse(DesiredNodeState.JOINED);
    if (member.isEmpty()) {
      return wanted == DesiredNodeState.REMOVED ? "removed" : "down";
    }
    if (report.isEmpty()) {
      return member.get().isReachable() ? "silent" : "unreachable";
    }
    if (report.get().isStopping()) {
      return "stopping";
    }
    if (member.get().status().equals(NO_MEMBER)) {
      return "starting";
    }
    if (!report.get().disk().equals("roomy")) {
      return "disk " + report.get().disk();
    }
    return wanted == DesiredNodeState.JOINED ? "up" : word(wanted);
  }

  private static String word(DesiredNodeState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  /** All partitions, each as its leader says, or whoever knows most of it. */
  List<dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus> partitions() {
    int count = partitionCount();
    List<dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus> all = new ArrayList<>();
    for (int p = 0; p < count; p++) {
      all.add(partition(p));
    }
    return all;
  }

  private dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus partition(int number) {
    Map<String, PartitionStatus> byNode = new HashMap<>();
    // Nodes learn of a split at different times.
    reports().stream()
        .filter(report -> number < report.partitions().size())
        .forEach(report -> byNode.put(report.node(), report.partitions().get(number)));
    String teller =
        byNode.entrySet().stream()
            .max(
                Comparator.<Map.Entry<String, PartitionStatus>>comparingLong(
                        e -> e.getValue().term())
                    .thenComparing(e -> e.getValue().leads())
                    .thenComparing(e -> e.getValue().appliedIndex())
                    .thenComparing(Map.Entry::getKey))
            .map(Map.Entry::getKey)
            .orElseThrow();
    PartitionStatus told = byNode.get(teller);
    List<ReplicaStatus> replicas =
        told.peers().stream()
            .map(StorePeer::node)
            .sorted()
            .map(node -> replica(node, told, teller, byNode))
            .toList();
    Optional<String> leader = told.leads() ? Optional.of(teller) : told.leader();
    boolean isReady =
        leader.isPresent()
            && (byNode.containsKey(leader.get()) ? byNode.get(leader.get()).leads() : told.leads());
    return new dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus(
        number,
        leader.orElse("none"),
        leader.isEmpty() ? "no leader" : isReady ? "ready" : "changing leader",
        told.term(),
        told.appliedIndex(),
        replicas.stream().mapToLong(ReplicaStatus::lag).max().orElse(0),
        told.diskBytes(),
        replicas);
  }

  private ReplicaStatus replica(
      String node, PartitionStatus told, String teller, Map<String, PartitionStatus> byNode) {
    Optional<PartitionStatus> own = Optional.ofNullable(byNode.get(node));
    long lag =
        node.equals(teller)
            ? told.lag()
            : told.followers().stream()
                .filter(follower -> follower.node().equals(node))
                .mapToLong(PartitionStatus.Follower::lag)
                .findFirst()
                .orElse(-1);
    String state =
        own.map(replica -> state(node, replica, told))
            .orElseGet(() -> hasReported(node) ? "behind" : "no answer");
    return new ReplicaStatus(
        node,
        state,
        own.map(PartitionStatus::appliedIndex).orElse(0L),
        lag,
        own.map(PartitionStatus::diskBytes).orElse(0L),
        own.flatMap(PartitionStatus::verification).map(ClusterOverview::verification));
  }

  private boolean hasReported(String node) {
    return reports().stream().anyMatch(report -> report.node().equals(node));
  }

  private static VerificationStatus verification(PartitionStatus.Verification found) {
    return new VerificationStatus(
        found.round(),
        Optional.of(Instant.ofEpochSecond(found.finishedAtMillis() / 1000).toString())
            .filter(time -> found.round() > 0),
        found.isRunning(),
        found.isCompared(),
        found.differs(),
        found.repairedChunks(),
        found.damagedChunks(),
        found.isMetadataDamaged());
  }

  /** Ready means that the partition could count on this replica if another one stopped now. */
  private static String state(String node, PartitionStatus own, PartitionStatus told) {
    if (own.ailment().isPresent()) {
      return own.ailment().get();
    }
    if (!own.hasReplica()) {
      return own.awaitsSplit() ? "behind" : "lost";
    }
    if (own.transfer().isPresent()) {
      return "copying";
    }
    if (own.peers().stream().noneMatch(peer -> peer.node().equals(node))) {
      return "joining";
    }
    boolean lacksEntries =
        told.leads()
            && !own.leads()
            && told.followers().stream().noneMatch(f -> f.node().equals(node) && isInSync(f));
    return lacksEntries || own.lag() > MAX_UNAPPLIED_ENTRIES ? "behind" : "ready";
  }

  private static boolean isInSync(PartitionStatus.Follower follower) {
    return follower.inSync().orElse(follower.lag() <= MAX_LAG_ENTRIES);
  }

  /**
   * How far the splitting of partitions is; empty if none is pending or cleaning up.
   *
   * @param known the layout as this node knows it
   * @param target the number of partitions that was asked for; 0: not known
   */
  Optional<SplitStatus> split(PartitionLayout known, int target) {
    PartitionLayout layout = known.withCount(Math.max(known.initial(), partitionCount()));
    List<Integer> cleaningUp =
        reports().stream()
            .flatMap(report -> report.partitions().stream())
            .filter(PartitionStatus::isCleaningUp)
            .map(PartitionStatus::partition)
            .distinct()
            .sorted()
            .toList();
    Optional<Integer> next =
        Optional.of(layout.nextToSplit()).filter(partition -> target > layout.count());
    return next.isEmpty() && cleaningUp.isEmpty()
        ? Optional.empty()
        : Optional.of(new SplitStatus(Math.max(target, layout.count()), next, cleaningUp));
  }

  /** What is being done and copied. */
  List<MoveStatus> moves() {
    List<MoveStatus> moves = new ArrayList<>();
    for (NodeStatusReport report : reports()) {
      for (NodeStatusReport.CopyProgress progress : report.progress()) {
        moves.add(
            new MoveStatus(
                progress.partition(),
                report.node(),
                "copying to " + report.node(),
                progress.bytes(),
                progress.ofBytes(),
                progress.secondsLeft()));
      }
      for (PlacementStep step : report.running()) {
        moves.add(new MoveStatus(step.partition(), step.node(), step.toString(), 0, 0, -1));
      }
    }
    return moves;
  }

  private int partitionCount() {
    return reports().stream().mapToInt(report -> report.partitions().size()).max().orElse(0);
  }

  private List<NodeStatusReport> reports() {
    return members.stream().flatMap(member -> member.report().stream()).toList();
  }
}
