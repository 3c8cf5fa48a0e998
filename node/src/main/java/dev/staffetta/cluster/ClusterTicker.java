package dev.staffetta.cluster;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.staffetta.config.ClusterSettings.FailureDetection;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterHeartbeatSender;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Sends Pekko's heartbeats and gossip at their full rate only while they are needed; Pekko's own
 * timers are slow. Gossip is needed until all members agree on a healthy cluster. Heartbeats are
 * also needed while there is a member from which no Raft traffic arrives.
 *
 * <p>The messages are Pekko's internal ones, which it accepts at any time.
 */
final class ClusterTicker {
  private static final Duration GOSSIP_INTERVAL = Duration.ofMillis(200);

  /** Like Pekko, gossip three times per interval while a change is spreading. */
  private static final int GOSSIP_SPEEDUP = 3;

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final ActorSelection heartbeatSender;
  private final Duration maxStoreSilence;
  private final GossipPace gossipPace = new GossipPace();

  private ClusterTicker(ActorSystem<?> system, Duration acceptablePause) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.heartbeatSender = ActorSelection.apply(cluster.clusterCore(), "heartbeatSender");
    // Leaves most of the pause for a heartbeat to be answered.
    this.maxStoreSilence = acceptablePause.dividedBy(3);
  }

  /** Ticks until the member system terminates. */
  static void start(ActorSystem<?> system, FailureDetection failures) {
    ClusterTicker ticker = new ClusterTicker(system, failures.acceptablePause());
    ticker.every(failures.heartbeatInterval(), ticker::sendHeartbeats);
    ticker.every(GOSSIP_INTERVAL, ticker::gossip);
  }

  /** The interval of Pekko's own timer: as long as possible within the detector's deadline. */
  static Duration idleHeartbeatInterval(FailureDetection failures) {
    return failures.acceptablePause().plus(WitnessedFailureDetector.MARGIN);
  }

  private void every(Duration interval, Runnable task) {
    DispatcherSelector dispatcher =
        DispatcherSelector.fromConfig(cluster.settings().UseDispatcher());
    system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, task, system.dispatchers().lookup(dispatcher));
  }

  private void sendHeartbeats() {
    CurrentClusterState state = cluster.state();
    if (!isSettled(state) || !Iterables.all(state.getMembers(), this::hasRaftTraffic)) {
      heartbeatSender.tell(ClusterHeartbeatSender.HeartbeatTick$.MODULE$, ActorRef.noSender());
    }
  }

  private boolean hasRaftTraffic(Member member) {
    return member.address().equals(cluster.selfAddress())
        || WitnessedFailureDetector.evidenceOf(system)
            .isHeardWithin()
            .test(member.address().toString(), maxStoreSilence);
  }

  private void gossip() {
    if (cluster.isTerminated()) {
      return;
    }
    CurrentClusterState state = cluster.state();
    if (isSettled(state)) {
      gossipPace.reset();
    } else if (gossipPace.isDue(statusesOf(state), !state.unreachable().isEmpty())) {
      sendGossipTicks();
    }
  }

  private static List<MemberStatus> statusesOf(CurrentClusterState state) {
    return Streams.stream(state.getMembers()).map(Member::status).toList();
  }

  private void sendGossipTicks() {
    ActorRef core = cluster.clusterCore();
    core.tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
    for (int i = 1; i < GOSSIP_SPEEDUP; i++) {
      system
          .classicSystem()
          .scheduler()
          .scheduleOnce(
              GOSSIP_INTERVAL.multipliedBy(i).dividedBy(GOSSIP_SPEEDUP),
              core,
              InternalClusterAction.GossipSpeedupTick$.MODULE$,
              system.executionContext(),
              ActorRef.noSender());
    }
  }

  private static boolean isSettled(CurrentClusterState state) {
    return state.unreachable().isEmpty()
        && Iterables.all(
            state.getMembers(),
            member ->
                member.status().equals(MemberStatus.up())
                    && state.seenBy().contains(member.address()));
  }
}
