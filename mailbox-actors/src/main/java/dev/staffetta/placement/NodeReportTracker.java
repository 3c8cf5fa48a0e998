package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.NodeView;
import dev.staffetta.placement.ClusterView.PartitionView;
import dev.staffetta.placement.PlacementChange.NodeRegistry;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StorePeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tracks the nodes' recent reports and the steps assigned to them since. Owned by one {@link
 * PlacementCoordinator} and used only on its thread. Times are from {@link System#nanoTime}.
 */
final class NodeReportTracker {
  /** Reports come each second. */
  private static final Duration REPORT_TTL = Duration.ofMillis(3_500);

  /** Who has not reported for so long may be dying: no lead is moved only to even them out. */
  private static final Duration REPORT_OVERDUE_AFTER = Duration.ofMillis(1_500);

  /** Orders that nobody says to have had were lost. */
  private static final Duration STEP_LOST_AFTER = Duration.ofSeconds(4);

  /** A replica that is not there for so long is lost. */
  private static final Duration REPLICA_LOST_AFTER = Duration.ofSeconds(3);

  /** One that is on the disk and does not run may be opened again meanwhile. */
  private static final Duration DEGRADED_REPLICA_LOST_AFTER = Duration.ofSeconds(15);

  /** Leads are evened out when the nodes have been the same for so long. */
  private static final Duration STABLE_AFTER = Duration.ofSeconds(3);

  /** Between two leads that are moved to even them out. */
  private static final Duration BALANCING_INTERVAL = Duration.ofMillis(500);

  /** The most that any node knows of. */
  private int partitions;

  private final long startedAt;
  private final Map<String, LatestReport> heard = new TreeMap<>();
  private final Map<PlacementStep, IssuedStep> issued = new HashMap<>();

  /** Since when a node says that it has no replica of a partition that runs. */
  private final Map<ReplicaKey, Long> missing = new HashMap<>();

  private Set<String> aliveBefore = Set.of();
  private long changedAt;
  private long movedAt;
  private long lastNumber;

  private record LatestReport(
      NodeStatusReport report, long at, ActorRef<PlacementAgent.AgentCommand> agent) {}

  private record IssuedStep(long number, long at) {}

  private record ReplicaKey(String node, int partition) {}

  NodeReportTracker(int partitions, long now) {
    this.partitions = partitions;
    this.startedAt = now;
    this.changedAt = now;
    this.movedAt = now;
    // Whatever orders an earlier placement gave have lower numbers.
    this.lastNumber = System.currentTimeMillis() << 10;
  }

  void recordReport(
      NodeStatusReport report, ActorRef<PlacementAgent.AgentCommand> agent, long now) {
    heard.put(report.node(), new LatestReport(report, now, agent));
    partitions = Math.max(partitions, report.partitions().size());
    // An earlier placement, on a node whose clock was ahead, may have given higher ones.
    lastNumber = Math.max(lastNumber, report.heard());
    for (PartitionStatus partition : report.partitions()) {
      ReplicaKey place = new ReplicaKey(report.node(), partition.partition());
      if (partition.hasReplica() || partition.awaitsSplit()) {
        missing.remove(place);
      } else {
        missing.putIfAbsent(place, now);
      }
    }
    issued
        .entrySet()
        .removeIf(
            step ->
                step.getKey().node().equals(report.node())
                    && step.getValue().number() <= report.heard());
    expire(now);
  }

  /** Forgets what has become old. */
  void expire(long now) {
    issued.values().removeIf(order -> now - order.at() > STEP_LOST_AFTER.toNanos());
    Set<String> alive = alive(now);
    if (!alive.equals(aliveBefore)) {
      aliveBefore = alive;
      changedAt = now;
    }
  }

  /** Whether enough is known for a plan: all nodes have reported, or have had the time to. */
  boolean isReadyToPlan(NodeRegistry nodes, long now) {
    return now - startedAt > REPORT_TTL.toNanos()
        || nodes.byName().values().stream()
            .filter(node -> node.state().keepsReplicas())
            .allMatch(node -> heard.containsKey(node.node()));
  }

  /** Notes that steps have been told; returns the number of the orders. */
  long issue(Collection<PlacementStep> steps, long now) {
    lastNumber++;
    for (PlacementStep step : steps) {
      issued.put(step, new IssuedStep(lastNumber, now));
      if (step instanceof PlacementStep.TransferLeadership) {
        movedAt = now;
      }
    }
    return lastNumber;
  }

  Optional<ActorRef<PlacementAgent.AgentCommand>> agent(String node) {
    return Optional.ofNullable(heard.get(node)).map(LatestReport::agent);
  }

  /** How all stands. */
  ClusterView view(NodeRegistry nodes, long now) {
    Set<String> alive = alive(now);
    SortedMap<String, NodeView> views = new TreeMap<>();
    long selfHealAfter = selfHealAfterNanos(nodes);
    for (NodeRecord node : nodes.byName().values()) {
      boolean isAbandoned =
          selfHealAfter > 0 && !alive.contains(node.node()) && now - lastSeen(node) > selfHealAfter;
      views.put(node.node(), view(node, alive, isAbandoned, now));
    }
    List<PartitionView> partitionViews = new ArrayList<>();
    for (int p = 0; p < partitions; p++) {
      partitionViews.add(partition(p, nodes, alive));
    }
    Set<PlacementStep> running = new HashSet<>(issued.keySet());
    alive.forEach(node -> running.addAll(heard.get(node).report().running()));
    boolean mayEven =
        now - changedAt > STABLE_AFTER.toNanos()
            && now - movedAt > BALANCING_INTERVAL.toNanos()
            && alive.stream()
                .allMatch(node -> now - heard.get(node).at() < REPORT_OVERDUE_AFTER.toNanos())
            && alive.stream().noneMatch(node -> hasLostLead(heard.get(node).report(), alive));
    return new ClusterView(views, partitionViews, running, mayEven);
  }

  /**
   * Whether a node said last that it leads what others have elected another for: it may be dead.
   */
  private boolean hasLostLead(NodeStatusReport report, Set<String> alive) {
    return report.partitions().stream()
        .filter(PartitionStatus::leads)
        .anyMatch(led -> led.term() < newestTerm(led.partition(), alive));
  }

  private long newestTerm(int partition, Set<String> alive) {
    return alive.stream()
        .flatMap(node -> heard.get(node).report().partitions().stream().skip(partition).limit(1))
        .filter(PartitionStatus::hasReplica)
        .mapToLong(PartitionStatus::term)
        .max()
        .orElse(0);
  }

  private Set<String> alive(long now) {
    return heard.values().stream()
        .filter(h -> now - h.at() <= REPORT_TTL.toNanos())
        .map(h -> h.report().node())
        .collect(Collectors.toSet());
  }

  private static long selfHealAfterNanos(NodeRegistry nodes) {
    return TimeUnit.SECONDS.toNanos(
        nodes.byName().values().stream()
            .filter(node -> node.state().keepsReplicas())
            .mapToLong(node -> node.profile().selfHealAfterSeconds())
            .max()
            .orElse(0));
  }

  /** A new coordinator knows nothing of earlier times, so the delay starts again with it. */
  private long lastSeen(NodeRecord node) {
    return Optional.ofNullable(heard.get(node.node())).map(LatestReport::at).orElse(startedAt);
  }

  private static long capacityBytes(NodeStatusReport report) {
    return report.space().freeBytes()
        + holding(report).values().stream().mapToLong(Long::longValue).sum();
  }

  private NodeView view(NodeRecord node, Set<String> alive, boolean isAbandoned, long now) {
    Optional<NodeStatusReport> report =
        Optional.ofNullable(heard.get(node.node())).map(LatestReport::report);
    return new NodeView(
        node.node(),
        node.state(),
        node.profile(),
        node.isForced(),
        alive.contains(node.node()),
        isAbandoned,
        report.filter(r -> r.hasRoom() && !r.isStopping()).isPresent(),
        report.map(r -> r.space().roomBytes()).orElse(0L),
        report.map(NodeReportTracker::capacityBytes).orElse(0L),
        report.map(NodeReportTracker::holding).orElse(Map.of()),
        report.map(NodeReportTracker::ailing).orElse(Set.of()),
        report.map(r -> lost(r, now)).orElse(Set.of()));
  }

  private Set<Integer> lost(NodeStatusReport report, long now) {
    return report.partitions().stream()
        .filter(
            p -> {
              Long since = missing.get(new ReplicaKey(report.node(), p.partition()));
              Duration timeout =
                  p.ailment().isPresent() ? DEGRADED_REPLICA_LOST_AFTER : REPLICA_LOST_AFTER;
              return since != null && now - since > timeout.toNanos();
            })
        .map(PartitionStatus::partition)
        .collect(Collectors.toSet());
  }

  /** What is just being received is not among the files that are measured now and then. */
  private static Map<Integer, Long> holding(NodeStatusReport report) {
    return report.partitions().stream()
        .filter(PartitionStatus::hasReplica)
        .collect(
            Collectors.toMap(
                PartitionStatus::partition,
                p ->
                    Math.max(
                        p.diskBytes(),
                        p.transfer().map(PartitionStatus.Transfer::bytes).orElse(0L))));
  }

  private static Set<Integer> ailing(NodeStatusReport report) {
    return report.partitions().stream()
        .filter(p -> !p.hasReplica() && p.ailment().isPresent())
        .map(PartitionStatus::partition)
        .collect(Collectors.toSet());
  }

  /**
   * As its leader says; who leads in an older term than another replica knows of does not count.
   */
  private PartitionView partition(int number, NodeRegistry nodes, Set<String> alive) {
    List<NodeStatusReport> reports =
        alive.stream().sorted().map(node -> heard.get(node).report()).toList();
    long newest = newestTerm(number, alive);
    Optional<NodeStatusReport> leader =
        reports.stream()
            .filter(report -> number < report.partitions().size())
            .filter(report -> report.partitions().get(number).leads())
            .filter(report -> report.partitions().get(number).term() == newest)
            .filter(report -> !report.partitions().get(number).peers().isEmpty())
            .max(Comparator.comparing(NodeStatusReport::node));
    if (leader.isEmpty()) {
      return new PartitionView(number, Optional.empty(), List.of(), Set.of(), Map.of(), 0, false);
    }
    PartitionStatus status = leader.get().partitions().get(number);
    Map<String, Long> lags = new HashMap<>();
    status.followers().forEach(follower -> lags.put(follower.node(), follower.lag()));
    return new PartitionView(
        number,
        Optional.of(leader.get().node()),
        status.peers().stream().map(StorePeer::node).toList(),
        moved(status.peers(), nodes),
        lags,
        status.diskBytes(),
        status.isCleaningUp());
  }

  /** Of the peers that a group has written down, those whose node now says another address. */
  private static Set<String> moved(List<StorePeer> peers, NodeRegistry nodes) {
    return peers.stream()
        .filter(
            peer -> {
              NodeRecord known = nodes.byName().get(peer.node());
              return known != null && !known.peer().equals(peer);
            })
        .map(StorePeer::node)
        .collect(Collectors.toSet());
  }
}
