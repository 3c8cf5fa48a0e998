package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that exchanges the contents of the {@link PartitionLeaderRegistry} with the other
 * nodes.
 */
@JsonTypeName("LeaderBoardActor")
public final class LeaderGossipActor {
  /** How other nodes reach this actor. */
  public static final NodeCall<LeaderGossip> CALL =
      new NodeCall<>("leader-board", LeaderGossip.class);

  private static final Logger log = LoggerFactory.getLogger(LeaderGossipActor.class);
  private static final Duration GOSSIP_INTERVAL = Duration.ofSeconds(1);

  /** After this many intervals without a change, only one in as many is used. */
  private static final int IDLE_INTERVALS = 10;

  /** A message to this actor. */
  interface Message {}

  /**
   * Leaderships of another node's replicas.
   *
   * @param teller the sending node's name
   */
  @JsonTypeName("LeaderBoardActor.Told")
  record LeaderGossip(String teller, List<PartitionLeadership> leaderships)
      implements Message, EntityMessage {
    LeaderGossip {
      leaderships = List.copyOf(leaderships);
    }
  }

  /** Control messages that the actor sends to itself. */
  enum GossipSignal implements Message {
    /** The store may know of a leader change. */
    LOOK,
    /** Send the leaderships of all local replicas to all nodes. */
    TELL_ALL
  }

  /** The leaderships that this node's store knows. */
  private record LocalLeaderships(List<PartitionLeadership> leaderships) implements Message {}

  /** A member has joined or changed its status. */
  private record MemberChanged(Member member) implements Message {}

  /**
   * A member was removed.
   *
   * @param wasDowned whether it was marked down, rather than leaving gracefully after handing over
   *     its shards
   */
  private record Removed(Member member, boolean wasDowned) implements Message {}

  private final PartitionLeaderRegistry registry;
  private final Supplier<List<PartitionLeadership>> storeLeaderships;
  private final ActorContext<Message> context;
  private final Cluster cluster;
  private final LeaderGossipSelector selector;
  private final Executor blockingExecutor;
  private List<PartitionLeadership> lastPolled = List.of();
  private long intervalsSinceChange;
  private boolean isPolling;
  private boolean mustPollAgain;

  private LeaderGossipActor(
      PartitionLeaderRegistry registry,
      Supplier<List<PartitionLeadership>> storeLeaderships,
      ActorContext<Message> context,
      TimerScheduler<Message> timers) {
    this.registry = registry;
    this.selector = new LeaderGossipSelector(registry.self());
    this.storeLeaderships = storeLeaderships;
    this.context = context;
    this.cluster = Cluster.get(context.getSystem());
    this.blockingExecutor = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    timers.startTimerWithFixedDelay(GossipSignal.TELL_ALL, GOSSIP_INTERVAL);
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ClusterEvent.MemberEvent.class,
                    event ->
                        event instanceof ClusterEvent.MemberRemoved removed
                            ? new Removed(
                                event.member(),
                                removed.previousStatus().equals(MemberStatus.down()))
                            : new MemberChanged(event.member())),
                ClusterEvent.MemberEvent.class));
  }

  /**
   * Creates the behavior.
   *
   * @param storeLeaderships reads the leaderships from the store; may block briefly
   */
  static Behavior<Message> create(
      PartitionLeaderRegistry registry, Supplier<List<PartitionLeadership>> storeLeaderships) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new LeaderGossipActor(registry, storeLeaderships, context, timers).behavior()));
  }

  private Behavior<Message> behavior() {
    return Behaviors.receive(Message.class)
        .onMessage(LeaderGossip.class, this::onGossip)
        .onMessage(LocalLeaderships.class, this::onPolled)
        .onMessage(MemberChanged.class, this::onMemberChanged)
        .onMessage(Removed.class, this::onRemoved)
        .onMessage(GossipSignal.class, this::onGossipSignal)
        .build();
  }

  private Behavior<Message> onGossipSignal(GossipSignal signal) {
    intervalsSinceChange = signal == GossipSignal.LOOK ? 0 : intervalsSinceChange + 1;
    if (intervalsSinceChange > IDLE_INTERVALS && intervalsSinceChange % IDLE_INTERVALS != 0) {
      return Behaviors.same();
    }
    // Gossip what the store's listener has learned before asking the store.
    gossipToAll(
        signal == GossipSignal.LOOK
            ? selector.takeChanges(registry.all())
            : selector.all(registry.all()));
    pollStore();
    return Behaviors.same();
  }

  private void pollStore() {
    if (isPolling) {
      mustPollAgain = true;
      return;
    }
    isPolling = true;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(storeLeaderships, blockingExecutor),
        (known, failure) -> {
          if (failure != null) {
            log.warn("Cannot read partition leaders from the store", failure);
            return new LocalLeaderships(List.of());
          }
          return new LocalLeaderships(known);
        });
  }

  private Behavior<Message> onPolled(LocalLeaderships polled) {
    isPolling = false;
    Set<PartitionLeadership> before = new HashSet<>(lastPolled);
    lastPolled = polled.leaderships();
    selector.setLocal(lastPolled);
    if (learn(lastPolled, before::contains)) {
      gossipToAll(selector.takeChanges(registry.all()));
    }
    if (mustPollAgain) {
      mustPollAgain = false;
      pollStore();
    }
    return Behaviors.same();
  }

  private Behavior<Message> onGossip(LeaderGossip gossip) {
    learn(gossip.leaderships(), leadership -> leadership.node().equals(gossip.teller()));
    registry.recordContact(gossip.teller());
    return Behaviors.same();
  }

  private boolean learn(
      Collection<PartitionLeadership> reported, Predicate<PartitionLeadership> isAuthoritative) {
    boolean isNew = false;
    for (PartitionLeadership leadership : reported) {
      if (registry.learn(leadership, isAuthoritative.test(leadership))) {
        isNew = true;
        intervalsSinceChange = 0;
        log.debug(
            "{} leads partition {}, term {}",
            leadership.node(),
            leadership.partition(),
            leadership.term());
      }
    }
    return isNew;
  }

  private Behavior<Message> onMemberChanged(MemberChanged changed) {
    intervalsSinceChange = 0;
    if (isOther(changed.member())) {
      tell(changed.member(), new LeaderGossip(registry.self(), selector.all(registry.all())));
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRemoved(Removed removed) {
    intervalsSinceChange = 0;
    registry.removed(NodeNames.of(removed.member()));
    if (removed.wasDowned()) {
      ShardFailoverAccelerator.begin(Adapter.toClassic(context.getSystem()));
    }
    return Behaviors.same();
  }

  /** Sends an empty list too: it shows that a node that has lost its leaderships is alive. */
  private void gossipToAll(List<PartitionLeadership> leaderships) {
    LeaderGossip gossip = new LeaderGossip(registry.self(), leaderships);
    for (Member member : cluster.state().getMembers()) {
      if (isOther(member)) {
        tell(member, gossip);
      }
    }
  }

  private boolean isOther(Member member) {
    return !member.uniqueAddress().equals(cluster.selfMember().uniqueAddress());
  }

  private void tell(Member node, LeaderGossip gossip) {
    NodeService.tell(context.getSystem(), CALL, node, gossip);
  }
}
