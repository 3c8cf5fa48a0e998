package dev.staffetta.placement;

import dev.staffetta.model.Refusal;
import dev.staffetta.placement.PlacementChange.NodeJoined;
import dev.staffetta.placement.PlacementChange.NodeRegistry;
import dev.staffetta.placement.PlacementChange.NodeStateChanged;
import dev.staffetta.placement.PlacementCommand.AssignedSteps;
import dev.staffetta.placement.PlacementCommand.ChangeNode;
import dev.staffetta.placement.PlacementCommand.GetNodes;
import dev.staffetta.placement.PlacementCommand.KnownNodes;
import dev.staffetta.placement.PlacementCommand.Report;
import dev.staffetta.placement.PlacementCommand.Signal;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.store.api.StorePeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single entity that coordinates replica and leader placement. It runs on the leader of
 * partition 0, so that if two instances exist, only one can write.
 *
 * <p>It owns the state that the administrator wants for each node, and persists nothing else. The
 * nodes report everything else each second, and it repeatedly plans the next steps from that. A
 * crash loses only the assignments in transit.
 */
public final class PlacementCoordinator
    extends EventSourcedBehavior<PlacementCommand, PlacementChange, NodeRegistry> {
  /** Names it. */
  public static final EntityTypeKey<PlacementCommand> TYPE =
      EntityTypeKey.create(PlacementCommand.class, "Placement");

  /** The entity's id: of partition 0. */
  public static final String ID = "#0";

  private static final Logger log = LoggerFactory.getLogger(PlacementCoordinator.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int SNAPSHOT_EVERY = 100;

  private final NodeReportTracker reports;

  /** What was last said of full disks. */
  private Optional<String> cramped = Optional.empty();

  /** The nodes whose self-healing has been logged. */
  private final Set<String> abandoned = new HashSet<>();

  /**
   * It.
   *
   * @param partitions how many the store has
   */
  public static Behavior<PlacementCommand> create(int partitions) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Signal.TICK, TICK);
          return new PlacementCoordinator(partitions);
        });
  }

  private PlacementCoordinator(int partitions) {
    super(PersistenceId.ofUniqueId("Placement|" + ID));
    this.reports = new NodeReportTracker(partitions, System.nanoTime());
  }

  @Override
  public NodeRegistry emptyState() {
    return NodeRegistry.NONE;
  }

  @Override
  public CommandHandler<PlacementCommand, PlacementChange, NodeRegistry> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Report.class, this::onReport)
        .onCommand(ChangeNode.class, this::onChangeNode)
        .onCommand(GetNodes.class, this::onGetNodes)
        .onCommand(Signal.class, this::onSignal)
        .build();
  }

  @Override
  public EventHandler<NodeRegistry, PlacementChange> eventHandler() {
    return (nodes, change) -> change.applyTo(nodes);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(SNAPSHOT_EVERY, 1).withDeleteEventsOnSnapshot();
  }

  private Effect<PlacementChange, NodeRegistry> onReport(NodeRegistry nodes, Report command) {
    NodeStatusReport report = command.report();
    reports.recordReport(report, command.replyTo(), System.nanoTime());
    NodeRecord known = nodes.byName().get(report.node());
    if (known == null
        || !known.peer().equals(report.peer())
        || !known.isOf(report)
        || !known.reportedProfile().equals(report.profile())) {
      return Effect()
          .persist(new NodeJoined(report.peer(), report.directory(), report.profile()))
          .thenRun(
              after -> {
                log.info("{} registered, Raft address {}", report.node(), report.peer());
                order(after, Optional.of(report.node()));
              });
    }
    order(nodes, Optional.of(report.node()));
    return Effect().none();
  }

  private Effect<PlacementChange, NodeRegistry> onSignal(NodeRegistry nodes, Signal signal) {
    return switch (signal) {
      case TICK -> onTick(nodes);
      case STOP -> Effect().stop();
    };
  }

  /** A removal that has come to its end is written down. */
  private Effect<PlacementChange, NodeRegistry> onTick(NodeRegistry nodes) {
    long now = System.nanoTime();
    reports.expire(now);
    order(nodes, Optional.empty());
    if (!reports.isReadyToPlan(nodes, now)) {
      return Effect().none();
    }
    ClusterView view = reports.view(nodes, now);
    sayIfCramped(view);
    logSelfHealing(view);
    List<PlacementChange> removed = new ArrayList<>();
    for (NodeRecord node : nodes.byName().values()) {
      if (node.state() == DesiredNodeState.REMOVING && NodeRemovalCheck.isDone(view, node)) {
        log.info("{} is removed: no replica is left there", node.node());
        removed.add(new NodeStateChanged(node.node(), DesiredNodeState.REMOVED, node.isForced()));
      }
    }
    return removed.isEmpty() ? Effect().none() : Effect().persist(removed);
  }

  private void logSelfHealing(ClusterView view) {
    for (ClusterView.NodeView node : view.nodes().values()) {
      if (!node.isAbandoned() || !node.state().keepsReplicas()) {
        abandoned.remove(node.name());
      } else if (abandoned.add(node.name())) {
        log.warn(
            "{} has been down for longer than store.self-heal-after; its replicas are rebuilt on other nodes, as far as there are any",
            node.name());
      }
    }
  }

  private void sayIfCramped(ClusterView view) {
    Optional<String> now = PlacementPlanner.diskSpaceWarning(view);
    if (!now.equals(cramped)) {
      cramped = now;
      now.ifPresent(log::warn);
    }
  }

  /**
   * Plans, and tells each node what it is to do.
   *
   * @param asking is told even if there is nothing
   */
  private void order(NodeRegistry nodes, Optional<String> asking) {
    long now = System.nanoTime();
    Map<String, List<PlacementStep>> byNode = new TreeMap<>();
    asking.ifPresent(node -> byNode.put(node, new ArrayList<>()));
    if (reports.isReadyToPlan(nodes, now)) {
      for (PlacementStep step : PlacementPlanner.plan(reports.view(nodes, now))) {
        log.debug("placement step planned: {}", step);
        byNode.computeIfAbsent(step.node(), node -> new ArrayList<>()).add(step);
      }
    }
    List<StorePeer> peers = nodes.byName().values().stream().map(NodeRecord::peer).toList();
    byNode.keySet().retainAll(nodes.byName().keySet());
    byNode.forEach(
        (node, steps) ->
            reports
                .agent(node)
                .ifPresent(
                    agent ->
                        agent.tell(
                            new AssignedSteps(
                                reports.issue(steps, now),
                                nodes.byName().get(node).state(),
                                steps,
                                peers))));
  }

  private Effect<PlacementChange, NodeRegistry> onGetNodes(NodeRegistry nodes, GetNodes command) {
    command.replyTo().tell(EntityReply.done(new KnownNodes(List.copyOf(nodes.byName().values()))));
    return Effect().none();
  }

  private Effect<PlacementChange, NodeRegistry> onChangeNode(
      NodeRegistry nodes, ChangeNode command) {
    NodeRecord node = nodes.byName().get(command.node());
    if (node == null) {
      command.refuse(
          Refusal.Code.NONEXISTENT,
          "there is no node " + command.node() + "; there are " + nodes.byName().keySet());
      return Effect().none();
    }
    if (!reports.isReadyToPlan(nodes, System.nanoTime())) {
      command.refuse(Refusal.Code.UNAVAILABLE, "the nodes have not all reported yet, try again");
      return Effect().none();
    }
    try {
      String text = NodeRemovalCheck.check(reports.view(nodes, System.nanoTime()), node, command);
      EntityReply<String> answer = EntityReply.done(text);
      if (node.state() == command.state() && node.isForced() == command.force()) {
        return Effect().none().thenRun(same -> command.replyTo().tell(answer));
      }
      return Effect()
          .persist(new NodeStateChanged(command.node(), command.state(), command.force()))
          .thenRun(
              after -> {
                log.info("target state of {} is {}: {}", command.node(), command.state(), text);
                command.replyTo().tell(answer);
                order(after, Optional.of(command.node()));
              });
    } catch (Refusal refusal) {
      command.refuse(refusal.code(), refusal.getMessage());
      return Effect().none();
    }
  }
}
