package dev.staffetta.incoming;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.net.InetAddresses;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.sharding.EntityMessage;
import java.net.InetAddress;
import java.time.Duration;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;

/** Shares the misbehavior of SMTP clients among all nodes. */
@JsonTypeName("SharedConduct")
final class ClientBehaviorBroadcaster {
  private ClientBehaviorBroadcaster() {}

  /**
   * A client behaved badly.
   *
   * @param client its address
   * @param node that saw it, as it calls itself while it runs
   */
  @JsonTypeName("SharedConduct.Offended")
  public record ClientMisbehaved(String client, String node) implements EntityMessage {}

  /** The conduct of clients as this node knows it, and hears of it. */
  static ClientBehaviorTracker of(
      ActorSystem<?> system,
      DnsResolver names,
      Duration longest,
      ClientBehaviorTracker.GreylistLookup newcomers) {
    String here = UUID.randomUUID().toString();
    ActorRef<Topic.Command<ClientMisbehaved>> everywhere =
        system.systemActorOf(
            Topic.create(ClientMisbehaved.class, "conduct"), "conduct", Props.empty());
    ClientBehaviorTracker conduct =
        new ClientBehaviorTracker(
            names,
            longest,
            client -> everywhere.tell(Topic.publish(new ClientMisbehaved(text(client), here))),
            newcomers);
    ActorRef<ClientMisbehaved> listening =
        system.systemActorOf(
            Behaviors.receive(ClientMisbehaved.class)
                .onMessage(
                    ClientMisbehaved.class,
                    offended -> {
                      if (!offended.node().equals(here)) {
                        conduct.count(InetAddresses.forString(offended.client()));
                      }
                      return Behaviors.same();
                    })
                .build(),
            "conduct-here",
            Props.empty());
    everywhere.tell(Topic.subscribe(listening));
    return conduct;
  }

  private static String text(InetAddress client) {
    return InetAddresses.toAddrString(client);
  }
}
