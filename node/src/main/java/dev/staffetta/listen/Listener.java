package dev.staffetta.listen;

import dev.staffetta.config.IpNetwork;
import dev.staffetta.config.ListenerService;
import dev.staffetta.config.ListenerSettings;
import dev.staffetta.wire.ConnectionFlow;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.ProxyHeader;
import dev.staffetta.wire.ProxyHeaderStage;
import dev.staffetta.wire.socket.SocketBinding;
import dev.staffetta.wire.socket.TcpConnection;
import dev.staffetta.wire.socket.TcpSockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of one service and gives each a session, or a refusal. */
final class Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  /** So many clients at a time are refused with words; what comes beyond them is cut off. */
  private static final int MAX_REFUSALS = 100;

  /** For a balancer's header, which it sends before anything else. */
  private static final Duration PROXY_TIMEOUT = Duration.ofSeconds(10);

  private final ListenerService service;
  private final ListenerSettings settings;
  private final List<IpNetwork> proxies;
  private final ConnectionFlow flow;
  private final SessionFactory protocols;
  private final ConnectionLimiter connections;
  private final ConnectionMeters meters;
  private final Materializer materializer;
  private final AtomicLong accepted = new AtomicLong();
  private final AtomicInteger refusals = new AtomicInteger();

  Listener(
      ActorSystem<?> system,
      ListenerService service,
      ListenerSettings settings,
      List<IpNetwork> proxies,
      ConnectionFlow flow,
      SessionFactory protocols,
      ConnectionLimiter connections,
      ConnectionMeters meters) {
    this.service = service;
    this.settings = settings;
    this.proxies = proxies;
    this.flow = flow;
    this.protocols = protocols;
    this.connections = connections;
    this.meters = meters;
    this.materializer = SystemMaterializer.get(system).materializer();
  }

  /**
   * Starts to listen.
   *
   * @param backlog connections the operating system holds until they are accepted
   * @param sendBufferInBytes of the operating system, a connection
   * @return fails with a sentence for the operator
   */
  CompletionStage<SocketBinding> bind(TcpSockets sockets, int backlog, int sendBufferInBytes) {
    try {
      SocketBinding binding =
          sockets.listen(
              new InetSocketAddress(settings.address(), settings.port()),
              backlog,
              sendBufferInBytes,
              this::accept);
      LOG.info("{} listens on {}", service.key(), text(binding.address()));
      return CompletableFuture.completedStage(binding);
    } catch (IOException | UnsupportedAddressTypeException e) {
      return CompletableFuture.failedStage(new IllegalStateException(explain(e), e));
    }
  }

  private String explain(Throwable failure) {
    return "cannot listen on %s port %d for %s: %s or change staffetta.listeners.%s"
        .formatted(
            settings.address(),
            settings.port(),
            service.key(),
            BindErrorFormatter.explain(failure),
            service.key());
  }

  private void accept(TcpConnection incoming) {
    boolean isProxied = proxies.stream().anyMatch(p -> p.contains(incoming.remote().getAddress()));
    ConnectionFlow.serve(
        incoming,
        isProxied ? proxied(incoming) : connection(incoming, incoming.remote()),
        materializer);
  }

  /** Of a balancer: whose connection it is, is known when it has said so. */
  private Flow<ByteString, ByteString, NotUsed> proxied(TcpConnection incoming) {
    InetSocketAddress proxy = incoming.remote();
    return Flow.fromGraph(new ProxyHeaderStage(PROXY_TIMEOUT))
        .mapError(
            IllegalArgumentException.class,
            why -> {
              LOG.warn("{}: {} is closed: {}", service.key(), text(proxy), why.getMessage());
              return why;
            })
        .flatMapPrefix(
            1,
            header ->
                header.isEmpty()
                    ? Flow.fromSinkAndSource(Sink.cancelled(), Source.empty())
                    : connection(
                        incoming,
                        ProxyHeader.read(header.get(0)).orElseThrow().client().orElse(proxy)))
        .mapMaterializedValue(later -> NotUsed.getInstance());
  }

  /** A session, or a refusal. */
  private Flow<ByteString, ByteString, NotUsed> connection(
      TcpConnection incoming, InetSocketAddress client) {
    ConnectionInfo connection =
        new ConnectionInfo(
            service.key() + "-" + Long.toString(accepted.incrementAndGet(), Character.MAX_RADIX),
            incoming.local(),
            client,
            service.startsWithTls(),
            service.canStartTls());
    Optional<ConnectionLimiter.Slot> place =
        connections.admit(service, settings.maxConnections(), client.getAddress());
    if (place.isPresent()) {
      meters.admitted().increment();
      return session(connection, place.get());
    }
    meters.refused().increment();
    return refusal(connection);
  }

  private Flow<ByteString, ByteString, NotUsed> session(
      ConnectionInfo connection, ConnectionLimiter.Slot place) {
    LOG.debug("{}: from {}", connection.id(), text(connection.remote()));
    try {
      return protocols
          .session(flow, connection)
          .mapMaterializedValue(
              session -> {
                place.occupy(session);
                return NotUsed.getInstance();
              });
    } catch (RuntimeException bug) {
      // One connection is lost; the listener is not.
      LOG.error("{}: a bug in opening the session", connection.id(), bug);
      place.release();
      return Flow.fromSinkAndSource(Sink.cancelled(), Source.empty());
    }
  }

  private Flow<ByteString, ByteString, NotUsed> refusal(ConnectionInfo connection) {
    LOG.info(
        "{}: {} refused: {}",
        connection.id(),
        text(connection.remote()),
        connections.isStopping()
            ? "the node is no longer accepting connections"
            : "too many connections");
    return flow.refusal(connection, protocols.tooManyConnections())
        .mapMaterializedValue(
            refusal -> {
              int others = refusals.getAndIncrement();
              refusal.ended().whenComplete((done, never) -> refusals.decrementAndGet());
              if (others >= MAX_REFUSALS) {
                refusal.abort();
              }
              return NotUsed.getInstance();
            });
  }

  private static String text(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + " port " + address.getPort();
  }
}
