package dev.staffetta.incoming;

import com.google.common.net.InetAddresses;
import dev.staffetta.ports.Names;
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
final class SharedConduct {
  private SharedConduct() {}

  /**
   * A client behaved badly.
   *
   * @param client its address
   * @param node that saw it, as it calls itself while it runs
   */
  public record Offended(String client, String node) implements EntityMessage {}

  /** The conduct of clients as this node knows it, and hears of it. */
  static Conduct of(
      ActorSystem<?> system, Names names, Duration longest, Conduct.Newcomers newcomers) {
    String here = UUID.randomUUID().toString();
    ActorRef<Topic.Command<Offended>> everywhere =
        system.systemActorOf(Topic.create(Offended.class, "conduct"), "conduct", Props.empty());
    Conduct conduct =
        new Conduct(
            names,
            longest,
            client -> everywhere.tell(Topic.publish(new Offended(text(client), here))),
            newcomers);
    ActorRef<Offended> listening =
        system.systemActorOf(
            Behaviors.receive(Offended.class)
                .onMessage(
                    Offended.class,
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
