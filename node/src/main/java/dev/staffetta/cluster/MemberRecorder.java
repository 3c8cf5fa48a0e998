package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.sharding.NodeNames;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * The actor that records cluster membership and logs which nodes are lost and found again. It owns
 * {@link KnownMembersFile}. A crash between two changes loses the last line of that file, which is
 * only a hint; the actor is then restarted, since the disk may have been full only briefly.
 */
final class MemberRecorder {
  private MemberRecorder() {}

  /** Starts the actor on the blocking dispatcher, since it writes a file. */
  static void start(ActorSystem<?> system, KnownMembersFile knownMembers) {
    system.systemActorOf(
        Behaviors.supervise(create(knownMembers)).onFailure(SupervisorStrategy.restart()),
        "member-recorder",
        DispatcherSelector.blocking());
  }

  private static Behavior<ClusterEvent.ClusterDomainEvent> create(KnownMembersFile knownMembers) {
    return Behaviors.setup(
        context -> {
          Cluster cluster = Cluster.get(context.getSystem());
          cluster
              .subscriptions()
              .tell(Subscribe.create(context.getSelf(), ClusterEvent.ClusterDomainEvent.class));
          record(cluster, knownMembers);
          return Behaviors.receive(ClusterEvent.ClusterDomainEvent.class)
              .onMessage(
                  ClusterEvent.MemberEvent.class,
                  event -> {
                    record(cluster, knownMembers);
                    return Behaviors.same();
                  })
              .onMessage(
                  ClusterEvent.UnreachableMember.class,
                  event -> {
                    context.getLog().warn("{} is unreachable", NodeNames.of(event.member()));
                    return Behaviors.same();
                  })
              .onMessage(
                  ClusterEvent.ReachableMember.class,
                  event -> {
                    context.getLog().info("{} is reachable again", NodeNames.of(event.member()));
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private static void record(Cluster cluster, KnownMembersFile knownMembers) {
    Map<String, NodeAddress> present = new LinkedHashMap<>();
    String self = NodeNames.of(cluster.selfMember());
    for (JoinPolicy.ExistingMember member : ClusterMembers.present(cluster.state())) {
      if (!self.equals(member.node())) {
        present.put(member.node(), member.address());
      }
    }
    knownMembers.recordPresent(present);
  }
}
