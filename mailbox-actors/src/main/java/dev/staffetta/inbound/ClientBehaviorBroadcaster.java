package dev.staffetta.inbound;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.net.InetAddresses;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.sharding.ClusterTopic;
import dev.staffetta.sharding.EntityMessage;
import java.net.InetAddress;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;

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
    CompletableFuture<ClientBehaviorTracker> tracker = new CompletableFuture<>();
    ClusterTopic<ClientMisbehaved> everywhere =
        new ClusterTopic<>(
            system,
            ClientMisbehaved.class,
            "conduct",
            offended -> {
              if (!offended.node().equals(here)) {
                var unused =
                    tracker.thenAccept(
                        conduct -> conduct.count(InetAddresses.forString(offended.client())));
              }
            });
    tracker.complete(
        new ClientBehaviorTracker(
            names,
            longest,
            client -> everywhere.publish(new ClientMisbehaved(text(client), here)),
            newcomers));
    return tracker.join();
  }

  private static String text(InetAddress client) {
    return InetAddresses.toAddrString(client);
  }
}
