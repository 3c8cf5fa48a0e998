package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.RootActorPath;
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
final class LeaderGossipActor {
  /** Of the actor, the same on every node: below {@code /system}. */
  static final String NAME = "leader-board";

  private static final Logger log = LoggerFactory.getLogger(LeaderGossipActor.class);
  private static final Duration GOSSIP_INTERVAL = Duration.ofSeconds(1);

  /** What it is told. */
  interface Message {}

  /**
   * What another node knows.
   *
   * @param teller its name
   */
  @JsonTypeName("LeaderBoardActor.Told")
  record LeaderGossip(String teller, List<PartitionLeadership> leaderships)
      implements Message, EntityMessage {
    LeaderGossip {
      leaderships = List.copyOf(leaderships);
    }
  }

  /** To itself. */
  enum GossipSignal implements Message {
    /** The store may know something new. */
    LOOK,
    /** Time to tell all. */
    TELL_ALL
  }

  /** What the store of this node knows. */
  private record LocalLeaderships(List<PartitionLeadership> leaderships) implements Message {}

  /** A member has come, or is about to go. */
  private record MemberChanged(Member member) implements Message {}

  /**
   * A member is gone.
   *
   * @param hasDied otherwise it left in order, and has handed over what it had
   */
  private record Removed(Member member, boolean hasDied) implements Message {}

  private final PartitionLeaderRegistry board;
  private final Supplier<List<PartitionLeadership>> store;
  private final ActorContext<Message> context;
  private final Cluster cluster;
  private final Executor blocking;
  private List<PartitionLeadership> lastLooked = List.of();
  private boolean isLooking;
  private boolean mustLookAgain;

  private LeaderGossipActor(
      PartitionLeaderRegistry board,
      Supplier<List<PartitionLeadership>> store,
      ActorContext<Message> context,
      TimerScheduler<Message> timers) {
    this.board = board;
    this.store = store;
    this.context = context;
    this.cluster = Cluster.get(context.getSystem());
    this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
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
   * The actor.
   *
   * @param store what the store knows; may take a moment
   */
  static Behavior<Message> create(
      PartitionLeaderRegistry board, Supplier<List<PartitionLeadership>> store) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new LeaderGossipActor(board, store, context, timers).behavior()));
  }

  private Behavior<Message> behavior() {
    return Behaviors.receive(Message.class)
        .onMessage(LeaderGossip.class, this::onTold)
        .onMessage(LocalLeaderships.class, this::onLooked)
        .onMessage(MemberChanged.class, this::onCame)
        .onMessage(Removed.class, this::onRemoved)
        .onMessage(GossipSignal.class, this::onWord)
        .build();
  }

  private Behavior<Message> onWord(GossipSignal word) {
    // What the store's listener has learnt is told before the store is asked.
    tellAll();
    look();
    return Behaviors.same();
  }

  private void look() {
    if (isLooking) {
      mustLookAgain = true;
      return;
    }
    isLooking = true;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(store, blocking),
        (known, failure) -> {
          if (failure != null) {
            log.warn("Cannot read partition leaders from the store", failure);
            return new LocalLeaderships(List.of());
          }
          return new LocalLeaderships(known);
        });
  }

  private Behavior<Message> onLooked(LocalLeaderships looked) {
    isLooking = false;
    List<PartitionLeadership> before = lastLooked;
    lastLooked = looked.leaderships();
    if (learn(lastLooked, before::contains)) {
      tellAll();
    }
    if (mustLookAgain) {
      mustLookAgain = false;
      look();
    }
    return Behaviors.same();
  }

  private Behavior<Message> onTold(LeaderGossip told) {
    learn(told.leaderships(), leadership -> leadership.node().equals(told.teller()));
    board.recordContact(told.teller());
    return Behaviors.same();
  }

  private boolean learn(
      Collection<PartitionLeadership> heard, Predicate<PartitionLeadership> isSure) {
    boolean isNew = false;
    for (PartitionLeadership leadership : heard) {
      if (board.learn(leadership, isSure.test(leadership))) {
        isNew = true;
        log.debug(
            "{} leads partition {}, term {}",
            leadership.node(),
            leadership.partition(),
            leadership.term());
      }
    }
    return isNew;
  }

  private Behavior<Message> onCame(MemberChanged came) {
    if (isOther(came.member())) {
      tell(came.member().address(), new LeaderGossip(board.self(), List.copyOf(board.all())));
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRemoved(Removed removed) {
    board.removed(NodeNames.of(removed.member()));
    if (removed.hasDied()) {
      ShardFailoverAccelerator.begin(Adapter.toClassic(context.getSystem()));
    }
    return Behaviors.same();
  }

  private void tellAll() {
    LeaderGossip all = new LeaderGossip(board.self(), List.copyOf(board.all()));
    if (all.leaderships().isEmpty()) {
      return;
    }
    List<Address> others = new ArrayList<>();
    for (Member member : cluster.state().getMembers()) {
      if (isOther(member)) {
        others.add(member.address());
      }
    }
    others.forEach(address -> tell(address, all));
  }

  private boolean isOther(Member member) {
    return !member.uniqueAddress().equals(cluster.selfMember().uniqueAddress());
  }

  private void tell(Address address, LeaderGossip told) {
    ActorSelection there =
        Adapter.toClassic(context.getSystem())
            .actorSelection(new RootActorPath(address, "/").child("system").child(NAME));
    there.tell(told, org.apache.pekko.actor.ActorRef.noSender());
  }
}
