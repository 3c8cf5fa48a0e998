package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
 * learns who that is from its own replica, or by asking the known nodes outside its cluster.
 *
 * <p>The actor owns the time since which the leader has been elsewhere; a crash would reset it.
 */
final class SplitClusterDetector {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Of the looks, so many go by between two questions to others. */
  private static final int CHECKS_PER_QUERY = 5;

  private final Cluster cluster;
  private final JoinCandidate self;
  private final JoinRequestSender enquiry;
  private final Collection<NodeAddress> known;
  private final Supplier<Optional<String>> ownView;
  private final Duration rejoinAfter;
  private final Consumer<String> lonely;
  private Optional<String> heardOf = Optional.empty();
  private long lastTogether = System.nanoTime();
  private int looks;

  private SplitClusterDetector(
      ActorContext<Command> context,
      JoinCandidate self,
      Duration rejoinAfter,
      Collection<NodeAddress> known,
      Supplier<Optional<String>> ownView,
      Consumer<String> lonely) {
    this.cluster = Cluster.get(context.getSystem());
    this.enquiry = new JoinRequestSender(context.getSystem());
    this.self = self;
    this.known = known;
    this.ownView = ownView;
    this.rejoinAfter = rejoinAfter;
    this.lonely = lonely;
  }

  private sealed interface Command {}

  private enum Tick implements Command {
    NOW
  }

  private record ResponsesReceived(Map<NodeAddress, JoinResponse> answers) implements Command {}

  /**
   * Starts it, in a node that is up.
   *
   * @param rejoinAfter without the leader in its cluster it had better join anew
   * @param known other nodes that there are or were
   * @param ownView who leads partition 0, as far as this node's own replica knows
   * @param lonely hears once why the node had better join anew
   */
  static void start(
      ActorSystem<?> system,
      JoinCandidate self,
      Duration rejoinAfter,
      Collection<NodeAddress> known,
      Supplier<Optional<String>> ownView,
      Consumer<String> lonely) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Tick.NOW, CHECK_INTERVAL);
                      return new SplitClusterDetector(
                              context, self, rejoinAfter, known, ownView, lonely)
                          .watching(context, timers);
                    }));
    system.systemActorOf(behavior, "cluster-watch", Props.empty());
  }

  private Behavior<Command> watching(
      ActorContext<Command> context, TimerScheduler<Command> timers) {
    return Behaviors.receive(Command.class)
        .onMessage(
            ResponsesReceived.class,
            heard -> {
              heardOf = leader(heard.answers());
              return Behaviors.same();
            })
        .onMessage(
            Tick.class,
            look -> {
              if (isLonely(context)) {
                timers.cancelAll();
              }
              return Behaviors.same();
            })
        .build();
  }

  /** What a cluster says that this node is not in. */
  private static Optional<String> leader(Map<NodeAddress, JoinResponse> answers) {
    return answers.values().stream()
        .filter(JoinResponse.Accepted.class::isInstance)
        .map(JoinResponse.Accepted.class::cast)
        .flatMap(welcome -> welcome.leader().stream())
        .findFirst();
  }

  private boolean isLonely(ActorContext<Command> context) {
    Optional<String> leader = ownView.get().or(() -> heardOf);
    if (leader.isEmpty() || isPresent(leader.get())) {
      lastTogether = System.nanoTime();
    }
    if (looks++ % CHECKS_PER_QUERY == 0) {
      askNonMembers(context);
    }
    Duration apart = Duration.ofNanos(System.nanoTime() - lastTogether);
    if (apart.compareTo(rejoinAfter) < 0) {
      return false;
    }
    lonely.accept(
        "%s leads partition 0 and has not been in this node's cluster for %d s"
            .formatted(leader.orElse("another node"), apart.toSeconds()));
    return true;
  }

  private boolean isPresent(String node) {
    return ClusterMembers.present(cluster.state()).stream()
        .anyMatch(member -> member.node().equals(node) && member.isReachable());
  }

  private void askNonMembers(ActorContext<Command> context) {
    Set<NodeAddress> nonMembers = new LinkedHashSet<>(known);
    ClusterMembers.present(cluster.state()).forEach(member -> nonMembers.remove(member.address()));
    nonMembers.remove(self.address());
    if (nonMembers.isEmpty()) {
      heardOf = Optional.empty();
      return;
    }
    context.pipeToSelf(
        enquiry.ask(self, nonMembers),
        (answers, failure) -> new ResponsesReceived(failure == null ? answers : Map.of()));
  }
}
