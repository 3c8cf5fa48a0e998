package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Detects that this node is in the wrong actor cluster. A badly timed network partition can leave
 * two actor clusters over one store; the right one contains the leader of partition 0. The node
 * learns who that is from its own replica, or by asking the known nodes outside its cluster. While
 * partition 0 has no leader, the right one is the larger, or else the one with the lowest address.
 *
 * <p>A node also leaves if it is the only member, and the nodes that cannot join it have a quorum
 * without it. Only members can mark a node down, so a faulty one would otherwise keep them out. If
 * only its store hears of them, it cannot tell whose actors are cut off. It then offers them
 * partition 0: healthy nodes form a cluster with it, and nodes that are cut off hand it back.
 *
 * <p>The actor owns the time since which the node has had a reason to leave; a crash would reset
 * it.
 */
final class SplitClusterDetector {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Non-members are queried once in this many checks. */
  private static final int CHECKS_PER_QUERY = 5;

  /** Each offer stalls partition 0 for a moment, so they become rarer. */
  private static final int MAX_OFFER_DOUBLINGS = 4;

  private final Cluster cluster;
  private final JoinCandidate self;
  private final JoinRequestSender joinRequests;
  private final Supplier<Collection<NodeAddress>> knownNodes;
  private final Supplier<Optional<String>> localLeaderView;
  private final LocalStore store;
  private final Duration rejoinAfter;
  private final Consumer<String> onIsolated;
  private Optional<String> reportedLeader = Optional.empty();
  private Optional<NodeAddress> largerCluster = Optional.empty();
  private Set<String> waitingNodes = Set.of();
  private long lastInPlaceNanos = System.nanoTime();
  private long lastOfferNanos = System.nanoTime();
  private int offers;
  private int checkCount;

  private SplitClusterDetector(
      ActorContext<Command> context,
      JoinCandidate self,
      Duration rejoinAfter,
      Supplier<Collection<NodeAddress>> knownNodes,
      Supplier<Optional<String>> localLeaderView,
      LocalStore store,
      Consumer<String> onIsolated) {
    this.cluster = Cluster.get(context.getSystem());
    this.joinRequests = new JoinRequestSender(context.getSystem());
    this.self = self;
    this.knownNodes = knownNodes;
    this.localLeaderView = localLeaderView;
    this.store = store;
    this.rejoinAfter = rejoinAfter;
    this.onIsolated = onIsolated;
  }

  private sealed interface Command {}

  private enum Tick implements Command {
    NOW
  }

  private record ResponsesReceived(Map<NodeAddress, JoinResponse> answers) implements Command {}

  /**
   * Starts the actor, on a node that is up.
   *
   * @param rejoinAfter how long a reason to leave must last before the node should rejoin
   * @param knownNodes other current or former nodes
   * @param localLeaderView the leader of partition 0, as far as this node's own replica knows
   * @param onIsolated is called once, with the reason, when the node should rejoin
   */
  static void start(
      ActorSystem<?> system,
      JoinCandidate self,
      Duration rejoinAfter,
      Supplier<Collection<NodeAddress>> knownNodes,
      Supplier<Optional<String>> localLeaderView,
      LocalStore store,
      Consumer<String> onIsolated) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Tick.NOW, CHECK_INTERVAL);
                      return new SplitClusterDetector(
                              context,
                              self,
                              rejoinAfter,
                              knownNodes,
                              localLeaderView,
                              store,
                              onIsolated)
                          .watching(context, timers);
                    }));
    system.systemActorOf(behavior, "cluster-watch", Props.empty());
  }

  private Behavior<Command> watching(
      ActorContext<Command> context, TimerScheduler<Command> timers) {
    return Behaviors.receive(Command.class)
        .onMessage(
            ResponsesReceived.class,
            received -> {
              reportedLeader = leader(received.answers());
              largerCluster = largerCluster(received.answers());
              waitingNodes = ClusterFormation.waitingVoters(received.answers());
              return Behaviors.same();
            })
        .onMessage(
            Tick.class,
            tick -> {
              if (checkIsolated(context)) {
                timers.cancelAll();
              }
              return Behaviors.same();
            })
        .build();
  }

  /** The leader of partition 0 as reported by a cluster that this node is not in. */
  private static Optional<String> leader(Map<NodeAddress, JoinResponse> answers) {
    return answers.values().stream()
        .filter(JoinResponse.Accepted.class::isInstance)
        .map(JoinResponse.Accepted.class::cast)
        .flatMap(accepted -> accepted.leader().stream())
        .findFirst();
  }

  /** A node of another cluster that takes precedence over this node's. */
  private Optional<NodeAddress> largerCluster(Map<NodeAddress, JoinResponse> answers) {
    List<NodeAddress> own =
        ClusterMembers.present(cluster.state()).stream()
            .map(JoinPolicy.ExistingMember::address)
            .toList();
    return answers.values().stream()
        .filter(JoinResponse.Accepted.class::isInstance)
        .map(JoinResponse.Accepted.class::cast)
        .filter(other -> takesPrecedence(other.members().values(), own))
        .map(JoinResponse.Accepted::join)
        .findFirst();
  }

  static boolean takesPrecedence(Collection<NodeAddress> other, Collection<NodeAddress> own) {
    return other.size() == own.size()
        ? !own.isEmpty() && Collections.min(other).compareTo(Collections.min(own)) < 0
        : other.size() > own.size();
  }

  private boolean checkIsolated(ActorContext<Command> context) {
    Optional<String> leader = localLeaderView.get().or(() -> reportedLeader);
    boolean isAlone = ClusterMembers.present(cluster.state()).size() == 1;
    boolean keepsOthersOut = isAlone && haveQuorum(waitingNodes);
    if (!isAlone || !haveQuorum(store.heardNodes())) {
      lastOfferNanos = System.nanoTime();
      offers = 0;
    } else if (!keepsOthersOut
        && System.nanoTime() - lastOfferNanos
            > rejoinAfter.toNanos() << Math.min(offers, MAX_OFFER_DOUBLINGS)) {
      lastOfferNanos = System.nanoTime();
      offers++;
      context
          .getLog()
          .warn(
              "This node is the only member, although its store reaches {}. It offers them partition"
                  + " 0; check cluster.actors.port",
              String.join(", ", new TreeSet<>(store.heardNodes())));
      store.offerFirstPartition();
    }
    if (!keepsOthersOut && leader.map(this::isPresent).orElse(largerCluster.isEmpty())) {
      lastInPlaceNanos = System.nanoTime();
    }
    if (checkCount++ % CHECKS_PER_QUERY == 0) {
      askNonMembers(context);
    }
    Duration timeApart = Duration.ofNanos(System.nanoTime() - lastInPlaceNanos);
    if (timeApart.compareTo(rejoinAfter) < 0) {
      return false;
    }
    if (keepsOthersOut) {
      onIsolated.accept(
          "it is the only member, and %s cannot join it; their logs say why"
              .formatted(String.join(", ", waitingNodes)));
      return true;
    }
    onIsolated.accept(
        "%s and has not been in this node's cluster for %d s"
            .formatted(
                leader
                    .map(node -> node + " leads partition 0")
                    .orElseGet(
                        () ->
                            largerCluster.map(NodeAddress::toString).orElse("another node")
                                + " is in a larger cluster"),
                timeApart.toSeconds()));
    return true;
  }

  /** Whether these nodes can serve all partitions without this one. */
  private boolean haveQuorum(Set<String> nodes) {
    return nodes.size() > 1 && !ClusterFormation.OwnStore.isNeeded(store.replicaSets(), nodes);
  }

  private boolean isPresent(String node) {
    return ClusterMembers.present(cluster.state()).stream()
        .anyMatch(member -> member.node().equals(node) && member.isReachable());
  }

  private void askNonMembers(ActorContext<Command> context) {
    Set<NodeAddress> nonMembers = new LinkedHashSet<>(knownNodes.get());
    ClusterMembers.present(cluster.state()).forEach(member -> nonMembers.remove(member.address()));
    nonMembers.remove(self.address());
    if (nonMembers.isEmpty()) {
      reportedLeader = Optional.empty();
      largerCluster = Optional.empty();
      waitingNodes = Set.of();
      return;
    }
    context.pipeToSelf(
        joinRequests.ask(self, nonMembers),
        (answers, failure) -> new ResponsesReceived(failure == null ? answers : Map.of()));
  }
}
