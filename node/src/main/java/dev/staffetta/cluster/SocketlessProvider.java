package dev.staffetta.cluster;

import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.ClusterActorRefProvider;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.remote.RemoteActorRef;
import org.apache.pekko.remote.RemoteTransport;
import scala.Option;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets an actor system be a cluster of one without a socket. Pekko has no setting for that: its
 * cluster provider always starts a transport that listens.
 */
public final class SocketlessProvider extends ClusterActorRefProvider {
  private final Address address;

  /** Set once by {@code init}, before any actor runs. */
  private volatile RemoteTransport transport;

  /** Called by Pekko. */
  public SocketlessProvider(
      String systemName, ActorSystem.Settings settings, EventStream events, DynamicAccess access) {
    super(systemName, settings, events, access);
    this.address = new Address("pekko", systemName, "nowhere.invalid", 1);
  }

  /** Leaves out the transport, and the actors that watch and deploy across it. */
  @Override
  public void init(ActorSystemImpl system) {
    transport = new NoTransport(system);
    local().init(system);
  }

  @Override
  public RemoteTransport transport() {
    return transport;
  }

  private final class NoTransport extends RemoteTransport {
    NoTransport(ExtendedActorSystem system) {
      super(system, SocketlessProvider.this);
    }

    @Override
    public void start() {}

    @Override
    public Future<Done> shutdown() {
      return Futures.successful(Done.getInstance());
    }

    @Override
    public Set<Address> addresses() {
      return CollectionConverters.asScala(List.of(address)).toSet();
    }

    @Override
    public Address defaultAddress() {
      return address;
    }

    @Override
    public Address localAddressForRemote(Address remote) {
      return address;
    }

    @Override
    public void send(Object message, ActorRef sender, RemoteActorRef recipient) {}

    @Override
    public void quarantine(Address remote, Option<Object> uid, String reason) {}

    @Override
    public LoggingAdapter log() {
      return system().log();
    }
  }
}
