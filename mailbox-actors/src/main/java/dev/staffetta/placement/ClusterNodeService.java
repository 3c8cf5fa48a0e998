package dev.staffetta.placement;

import dev.staffetta.async.Stages;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.NodeNames;
import dev.staffetta.sharding.PartitionLeaderRegistry;
import dev.staffetta.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** One node's interface for listing and administering the nodes of the cluster. */
public final class ClusterNodeService {
  /** How long a node may take to say how it stands. */
  private static final Duration REPORT_TIMEOUT = Duration.ofMillis(1_500);

  /** How long the placement may take, which may be moving. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
  private static final long RETRY_DELAY_MILLIS = 200;
  private static final Duration CLOCK_COMPARISON_INTERVAL = Duration.ofSeconds(20);

  private final ActorSystem<?> system;
  private final Store store;
  private final EntitySharding shards;
  private final boolean isTiebreaker;
  private final ClusterMembership membership;
  private final ActorRef<PlacementAgent.AgentCommand> agent;

  /** Passes the messages of other nodes on to the agent, which outlives the member system. */
  private volatile ActorRef<PlacementAgent.AgentCommand> agentProxy;

  private final List<Consumer<DesiredNodeState>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicReference<DesiredNodeState> state =
      new AtomicReference<>(DesiredNodeState.JOINED);

  /** How to learn what this node looks like from outside; empty until the node can say. */
  private final AtomicReference<Supplier<Optional<MailHost>>> host =
      new AtomicReference<>(Optional::empty);

  /**
   * A member of the actors' cluster.
   *
   * @param node its name
   * @param status Pekko's word, in lower case
   * @param report empty: it did not answer in time
   */
  public record NodeMember(
      String node, String status, boolean isReachable, Optional<NodeStatusReport> report) {}

  private ClusterNodeService(
      ActorSystem<?> system,
      Store store,
      EntitySharding shards,
      Path directory,
      NodeProfile profile) {
    this.system = system;
    this.store = store;
    this.shards = shards;
    this.isTiebreaker = profile.isTiebreaker();
    onState(DesiredNodeState.JOINED);
    this.membership = ClusterMembership.of(system);
    this.agentProxy = system.ignoreRef();
    this.agent =
        system.systemActorOf(
            PlacementAgent.create(
                store,
                profile,
                new NodeStatusCollector(store, directory, false, () -> host.get().get()),
                report -> coordinator().tell(new PlacementCommand.Report(report, agentProxy)),
                this::onState),
            "placement-agent",
            Props.empty());
    membership.runInEach(this::startAgentProxy);
    PartitionLeaderRegistry.of(system)
        .onLeaderChange((partition, from) -> agent.tell(PlacementAgent.Signal.NUDGE));
  }

  private void startAgentProxy(ActorSystem<?> member) {
    agentProxy =
        member.systemActorOf(
            Behaviors.<PlacementAgent.AgentCommand>receiveMessage(
                command -> {
                  agent.tell(command);
                  return Behaviors.same();
                }),
            PlacementAgent.NAME,
            Props.empty());
  }

  private EntityRef<PlacementCommand> coordinator() {
    return shards.entity(PlacementCoordinator.TYPE, PlacementCoordinator.ID);
  }

  /**
   * Makes this node take part in the placement of replicas.
   *
   * @param directory of the node's data
   */
  public static ClusterNodeService start(
      ActorSystem<?> system,
      Store store,
      EntitySharding shards,
      Path directory,
      NodeProfile profile) {
    shards.start(
        PlacementCoordinator.TYPE,
        PlacementCommand.Signal.STOP,
        entity ->
            PlacementCoordinator.create(
                store.layout(), StoreExtension.of(system).settings().split(), shards.upgrade()));
    ClusterNodeService nodes = new ClusterNodeService(system, store, shards, directory, profile);
    PeerReports peers = new PeerReports(nodes.membership, nodes::report);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            CLOCK_COMPARISON_INTERVAL,
            () -> nodes.compareClocks(peers),
            system.executionContext());
    SlowDiskMonitor.start(
        system, store, StoreExtension.of(system).settings().disk().slowFsync(), peers);
    return nodes;
  }

  /**
   * How a node stands that has opened its store, and perhaps nothing else. Reads files.
   *
   * @param directory of the node's data
   */
  public static NodeStatusReport report(Store store, Path directory, boolean isStopping) {
    return new NodeStatusCollector(store, directory, isStopping, Optional::empty).get();
  }

  /** Is told what is wanted of this node, now as far as it is known, and whenever it changes. */
  public void subscribe(Consumer<DesiredNodeState> listener) {
    listeners.add(listener);
    listener.accept(state.get());
  }

  /** False while this node is marked down and has not yet rejoined. */
  public boolean isMember() {
    return membership.isMember();
  }

  /** What is wanted of this node, as far as it has heard. */
  public DesiredNodeState state() {
    return state.get();
  }

  /** To the rest of its node, a tiebreaker is always drained. */
  private void onState(DesiredNodeState wanted) {
    DesiredNodeState now =
        isTiebreaker && wanted == DesiredNodeState.JOINED ? DesiredNodeState.DRAINING : wanted;
    state.set(now);
    listeners.forEach(listener -> listener.accept(now));
  }

  /** All members of the cluster and how they say that they stand; never fails. */
  public CompletionStage<List<NodeMember>> members() {
    CurrentClusterState cluster = membership.state();
    Set<Member> unreachable = new HashSet<>(cluster.getUnreachable());
    List<CompletableFuture<NodeMember>> all = new ArrayList<>();
    for (Member member : cluster.getMembers()) {
      boolean isReachable = !unreachable.contains(member);
      CompletionStage<Optional<NodeStatusReport>> report =
          isReachable
              ? report(member.address())
              : CompletableFuture.completedStage(Optional.empty());
      all.add(
          report
              .thenApply(
                  r ->
                      new NodeMember(
                          r.map(NodeStatusReport::node).orElse(NodeNames.of(member)),
                          member.status().toString().toLowerCase(java.util.Locale.ROOT),
                          isReachable,
                          r))
              .toCompletableFuture());
    }
    return Stages.all(all)
        .thenApply(found -> found.stream().sorted(Comparator.comparing(NodeMember::node)).toList());
  }

  private void compareClocks(PeerReports peers) {
    peers
        .sample()
        .thenApply(reports -> reports.stream().flatMap(report -> report.clock().stream()).toList())
        .thenAccept(store.clock()::compareWith);
  }

  private CompletionStage<Optional<NodeStatusReport>> report(Address address) {
    return membership
        .call(
            member ->
                agent(member, address)
                    .thenCompose(
                        there ->
                            AskPattern
                                .<PlacementAgent.AgentCommand, EntityReply<NodeStatusReport>>ask(
                                    there,
                                    PlacementAgent.GetReport::new,
                                    REPORT_TIMEOUT,
                                    member.scheduler())))
        .thenApply(EntityReply::orElseThrow)
        .handle((report, failure) -> Optional.ofNullable(report));
  }

  private CompletionStage<ActorRef<PlacementAgent.AgentCommand>> agent(
      ActorSystem<?> member, Address address) {
    if (address.equals(member.address())) {
      return CompletableFuture.completedStage(agent);
    }
    return Adapter.toClassic(member)
        .actorSelection(new RootActorPath(address, "/").child("system").child(PlacementAgent.NAME))
        .resolveOne(REPORT_TIMEOUT)
        .thenApply(Adapter::<PlacementAgent.AgentCommand>toTyped);
  }

  /** What is wanted of each node; fails with {@link Refusal} when nobody can tell now. */
  public CompletionStage<List<NodeRecord>> records() {
    return ask(PlacementCommand.GetNodes::new).thenApply(PlacementCommand.KnownNodes::nodes);
  }

  /**
   * Wants something else of a node.
   *
   * @param force goes on where fewer replicas would be left than there should be
   * @return what is being done, in a line; fails with {@link Refusal} with why not
   */
  public CompletionStage<String> change(String node, DesiredNodeState wanted, boolean force) {
    return ask(replyTo -> new PlacementCommand.ChangeNode(node, wanted, force, replyTo));
  }

  /**
   * Has partitions split, one at a time in the background, until there are so many. A smaller
   * number than before ends that sooner.
   *
   * @param to empty: the present target, or else the next doubling
   * @return how many there will be; fails with {@link Refusal} with why not
   */
  public CompletionStage<Integer> split(OptionalInt to) {
    if (to.isPresent() && to.getAsInt() < 1) {
      return CompletableFuture.failedStage(
          new Refusal(Refusal.Code.CANNOT, "the number of partitions must be positive"));
    }
    // A number that is fixed here can be sent twice without doubling twice.
    return shards
        .upgrade()
        .orRefuse(
            Feature.PARTITION_SPLITS,
            () ->
                to.isPresent() ? CompletableFuture.completedStage(to.getAsInt()) : defaultTarget())
        .thenCompose(count -> ask(replyTo -> new PlacementCommand.SplitPartitions(count, replyTo)));
  }

  private CompletionStage<Integer> defaultTarget() {
    return splitTarget()
        .thenApply(target -> target > store.partitions() ? target : store.layout().nextDoubling());
  }

  /** How many partitions there will be when the splits under way are done. */
  public CompletionStage<Integer> splitTarget() {
    return this.<PlacementCommand.KnownNodes>ask(PlacementCommand.GetNodes::new)
        .thenApply(known -> Math.max(known.wantedPartitions(), store.partitions()));
  }

  private <R> CompletionStage<R> ask(
      Function<ActorRef<EntityReply<R>>, PlacementCommand> question) {
    return ask(question, System.nanoTime() + TIMEOUT.toNanos());
  }

  private <R> CompletionStage<R> ask(
      Function<ActorRef<EntityReply<R>>, PlacementCommand> question, long deadline) {
    return shards
        .askOnce(coordinator(), question, ATTEMPT_TIMEOUT)
        .exceptionally(
            failure ->
                new EntityReply.Refused<>(
                    Refusal.Code.UNAVAILABLE,
                    "partition 0, which holds the node list, does not answer"))
        .thenCompose(
            answer ->
                answer.isTemporary() && System.nanoTime() < deadline
                    ? later(() -> ask(question, deadline))
                    : CompletableFuture.completedStage(answer).thenApply(EntityReply::orElseThrow));
  }

  private <T> CompletionStage<T> later(Supplier<CompletionStage<T>> again) {
    return CompletableFuture.supplyAsync(
            again,
            CompletableFuture.delayedExecutor(
                RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, system.executionContext()::execute))
        .thenCompose(stage -> stage);
  }

  /**
   * What this node tells others of how it looks from outside.
   *
   * @param look is called each second, and must not block
   */
  public void advertise(Supplier<MailHost> look) {
    host.set(() -> Optional.of(look.get()));
  }

  /** This node is about to stop: it is to get no leads any more. */
  public void markStopping() {
    agent.tell(PlacementAgent.Signal.STOPPING);
  }
}
