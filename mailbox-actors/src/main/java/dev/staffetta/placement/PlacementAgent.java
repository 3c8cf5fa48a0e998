package dev.staffetta.placement;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.placement.PlacementCommand.AssignedSteps;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.StorePeer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The placement agent of a node. It reports the node's status every second and whenever a step
 * finishes, and executes the assigned steps on the store. A step never runs twice concurrently, and
 * a failed step is assigned again. It holds no state that a crash could lose.
 */
@JsonTypeName("NodeAgent")
final class PlacementAgent {
  /** The name by which other nodes reach it, below {@code /system} of the member system. */
  static final String NAME = "node-agent";

  private static final Logger log = LoggerFactory.getLogger(PlacementAgent.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

  /** A replica is thrown away when it has been told so for so long: nothing is more final. */
  private static final Duration DROP_CONFIRMATION_DELAY = Duration.ofSeconds(2);

  private static final Duration DROP_CONFIRMATION_EXPIRY = Duration.ofSeconds(8);

  /** What it is told. */
  interface AgentCommand {}

  /** How do you stand? */
  @JsonTypeName("NodeAgent.Inquiry")
  record GetReport(ActorRef<EntityReply<NodeStatusReport>> replyTo)
      implements AgentCommand, EntityRequest<NodeStatusReport> {}

  /** To itself. */
  enum Signal implements AgentCommand {
    /** Time to report. */
    REPORT,
    /** Something has changed that others should know soon. */
    NUDGE,
    /** The node is about to stop: it is to lead nothing any more. */
    STOPPING
  }

  private record ReportReady(NodeStatusReport report) implements AgentCommand {}

  private record ReportFailed(Throwable failure) implements AgentCommand {}

  private record StepFinished(PlacementStep step, boolean isDone) implements AgentCommand {}

  private final Store store;
  private final NodeProfile profile;
  private final Supplier<NodeStatusReport> self;
  private final Consumer<NodeStatusReport> placement;
  private final Consumer<DesiredNodeState> onState;
  private final ActorContext<AgentCommand> context;
  private final Executor blocking;

  private final Set<PlacementStep> running = new LinkedHashSet<>();

  /** When each replica was first, and last, told to be thrown away, by {@link System#nanoTime}. */
  private final Map<Integer, long[]> doomed = new HashMap<>();

  private final Set<ActorRef<EntityReply<NodeStatusReport>>> asking = new LinkedHashSet<>();

  /** Where the nodes' stores are, as the store was last told. */
  private List<StorePeer> known = List.of();

  private DesiredNodeState state = DesiredNodeState.JOINED;
  private long heard;
  private boolean isStopping;
  private boolean isReading;
  private boolean mustReadAgain;

  private PlacementAgent(
      Store store,
      NodeProfile profile,
      Supplier<NodeStatusReport> self,
      Consumer<NodeStatusReport> placement,
      Consumer<DesiredNodeState> onState,
      ActorContext<AgentCommand> context,
      TimerScheduler<AgentCommand> timers) {
    this.store = store;
    this.profile = profile;
    this.self = self;
    this.placement = placement;
    this.onState = onState;
    this.context = context;
    this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    timers.startTimerWithFixedDelay(Signal.REPORT, Duration.ofMillis(50), REPORT_INTERVAL);
  }

  /**
   * The agent of this node.
   *
   * @param self looks how the node stands; may take a moment
   * @param placement takes reports, perhaps to nowhere
   * @param onState hears what is wanted of the node when it changes
   */
  static Behavior<AgentCommand> create(
      Store store,
      NodeProfile profile,
      Supplier<NodeStatusReport> self,
      Consumer<NodeStatusReport> placement,
      Consumer<DesiredNodeState> onState) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new PlacementAgent(store, profile, self, placement, onState, context, timers)
                        .behavior()));
  }

  private Behavior<AgentCommand> behavior() {
    return Behaviors.receive(AgentCommand.class)
        .onMessage(Signal.class, this::onWord)
        .onMessage(ReportReady.class, this::onRead)
        .onMessage(ReportFailed.class, this::onUnread)
        .onMessage(AssignedSteps.class, this::onOrders)
        .onMessage(StepFinished.class, this::onFinished)
        .onMessage(GetReport.class, this::onInquiry)
        .build();
  }

  private Behavior<AgentCommand> onWord(Signal word) {
    if (word == Signal.STOPPING) {
      isStopping = true;
    }
    read();
    return Behaviors.same();
  }

  private Behavior<AgentCommand> onInquiry(GetReport inquiry) {
    asking.add(inquiry.replyTo());
    read();
    return Behaviors.same();
  }

  private void read() {
    if (isReading) {
      mustReadAgain = true;
      return;
    }
    isReading = true;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(self, blocking),
        (report, failure) -> failure == null ? new ReportReady(report) : new ReportFailed(failure));
  }

  private Behavior<AgentCommand> onUnread(ReportFailed unread) {
    log.warn("Cannot read the store status", unread.failure());
    return readAgain();
  }

  private Behavior<AgentCommand> onRead(ReportReady read) {
    NodeStatusReport seen = read.report();
    NodeStatusReport report =
        new NodeStatusReport(
            seen.peer(),
            state,
            heard,
            isStopping,
            seen.hasRoom(),
            seen.space(),
            seen.disk(),
            seen.version(),
            seen.pid(),
            seen.uptimeSeconds(),
            seen.partitions(),
            List.copyOf(running),
            seen.progress(),
            seen.directory(),
            seen.host(),
            Optional.of(profile).filter(own -> !own.equals(NodeProfile.DEFAULT)),
            seen.clock(),
            seen.diskLatencyMillis());
    placement.accept(report);
    asking.forEach(who -> who.tell(EntityReply.done(report)));
    asking.clear();
    return readAgain();
  }

  private Behavior<AgentCommand> readAgain() {
    isReading = false;
    if (mustReadAgain) {
      mustReadAgain = false;
      read();
    }
    return Behaviors.same();
  }

  private Behavior<AgentCommand> onOrders(AssignedSteps orders) {
    if (orders.number() < heard) {
      return Behaviors.same();
    }
    heard = orders.number();
    if (state != orders.state()) {
      log.info("target state of this node: {}", orders.state());
      state = orders.state();
      onState.accept(state);
    }
    if (!known.equals(orders.peers())) {
      known = orders.peers();
      store.replicas().updateNodeAddresses(known);
    }
    Map<String, StorePeer> peers =
        orders.peers().stream().collect(Collectors.toMap(StorePeer::node, peer -> peer));
    boolean isBegun = false;
    for (PlacementStep step : orders.steps()) {
      boolean isBusy = running.stream().anyMatch(other -> other.partition() == step.partition());
      if (!isBusy && isSure(step)) {
        begin(step, peers);
        isBegun = true;
      }
    }
    if (isBegun) {
      read();
    }
    return Behaviors.same();
  }

  private boolean isSure(PlacementStep step) {
    if (!(step instanceof PlacementStep.DropReplica)) {
      doomed.remove(step.partition());
      return true;
    }
    long now = System.nanoTime();
    long[] told = doomed.get(step.partition());
    if (told == null || now - told[1] > DROP_CONFIRMATION_EXPIRY.toNanos()) {
      doomed.put(step.partition(), new long[] {now, now});
      return false;
    }
    told[1] = now;
    return now - told[0] >= DROP_CONFIRMATION_DELAY.toNanos();
  }

  private void begin(PlacementStep step, Map<String, StorePeer> peers) {
    log.info("placement step started: {}", step);
    running.add(step);
    context.pipeToSelf(
        step instanceof PlacementStep.SetPeers
            ? failingSlowly(work(step, peers))
            : work(step, peers),
        (done, failure) -> {
          if (failure != null) {
            log.info("placement step failed: {}: {}", step, failure.getMessage());
          }
          return new StepFinished(step, failure == null);
        });
  }

  /**
   * A change of peers goes on in Raft after its step has timed out, for as long as the copy takes,
   * and refuses each repetition at once. Without a pause it would be assigned again in a tight
   * loop.
   */
  private CompletionStage<Void> failingSlowly(CompletionStage<Void> work) {
    Executor later =
        CompletableFuture.delayedExecutor(
            RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
    return work.exceptionallyComposeAsync(CompletableFuture::failedStage, later);
  }

  private CompletionStage<Void> work(PlacementStep step, Map<String, StorePeer> peers) {
    try {
      if (step instanceof PlacementStep.AddReplica) {
        return store.replicas().addReplica(step.partition());
      }
      if (step instanceof PlacementStep.SetPeers set) {
        List<StorePeer> all = set.peers().stream().map(peers::get).toList();
        return store.replicas().setPeers(step.partition(), all);
      }
      if (step instanceof PlacementStep.TransferLeadership transfer) {
        return store.replicas().transferLeadership(step.partition(), transfer.to());
      }
      if (step instanceof PlacementStep.Split split) {
        return store.replicas().split(split.count(), split.directories());
      }
      return store.replicas().removeReplica(step.partition(), true);
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private Behavior<AgentCommand> onFinished(StepFinished finished) {
    running.remove(finished.step());
    if (finished.step() instanceof PlacementStep.DropReplica) {
      doomed.remove(finished.step().partition());
    }
    if (finished.isDone()) {
      log.info("placement step done: {}", finished.step());
      read();
    }
    return Behaviors.same();
  }
}
