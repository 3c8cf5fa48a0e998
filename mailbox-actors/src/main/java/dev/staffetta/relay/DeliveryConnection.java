package dev.staffetta.relay;

import dev.staffetta.config.RelayLimitsSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.relay.DeliveryAttempt.ServerResult;
import dev.staffetta.relay.RelayQueueCommand.AttemptCompleted;
import dev.staffetta.relay.RelayQueueCommand.ConnectFailed;
import dev.staffetta.relay.RelayQueueCommand.ConnectionIdle;
import dev.staffetta.relay.RelayQueueCommand.ConnectionLimitReached;
import dev.staffetta.relay.RelayQueueCommand.ConnectionReady;
import dev.staffetta.relay.RelayQueueCommand.NotAttempted;
import dev.staffetta.relay.route.Route;
import dev.staffetta.relay.route.RouteName;
import dev.staffetta.relay.route.RouteResolver;
import dev.staffetta.relay.route.TlsRequirement;
import dev.staffetta.smtp.client.HopFailedException;
import dev.staffetta.smtp.client.HopSecurity;
import dev.staffetta.smtp.client.MailTransport;
import dev.staffetta.smtp.client.NextHop;
import dev.staffetta.smtp.client.RemoteReply;
import dev.staffetta.store.content.SmallContent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor for one connection to a destination: resolves the route, connects, and sends the
 * messages that its queue gives it, one at a time. If the server turns out to be unhealthy, it
 * tries the message on another server, unless the first may have accepted it (RFC 5321 5.1, RFC
 * 1047). It owns the connection and its slot among the node's connections; nothing is persisted. If
 * it crashes, its queue sees it terminate and counts a failed attempt for the message in flight.
 */
final class DeliveryConnection extends AbstractBehavior<DeliveryConnection.Command> {
  private static final Logger log = LoggerFactory.getLogger(DeliveryConnection.class);
  private static final String IDLE = "idle";

  /** Servers that one attempt goes to with a message. The next one begins with others. */
  private static final int MAX_SERVERS_PER_ATTEMPT = 8;

  /** What it is told. */
  sealed interface Command {}

  /**
   * By its queue: send this.
   *
   * @param content empty: it has to be read
   */
  record Send(QueueItem item, Optional<SmallContent> content) implements Command {}

  /** By its queue: there is nothing more. */
  record Close() implements Command {}

  private record RouteFound(Route route) implements Command {}

  private record Opened(NextHop hop, MailTransport.Channel channel) implements Command {}

  private record OpenFailed(NextHop hop, Throwable failure) implements Command {}

  private record SendCompleted(InFlightItem.SendResult answered, long readAtNanos)
      implements Command {}

  private record IdleTimeout() implements Command {}

  /** What it works with. */
  record Dependencies(
      RouteResolver routes,
      MailTransport transport,
      ContentStore contents,
      OutboundConnectionLimiter limits,
      HostHealth ill,
      RelayLimitsSettings settings,
      RelayMeters meters) {}

  /** Of being idle: a receive timeout that is cancelled when it has just passed arrives as null. */
  private final TimerScheduler<Command> timers;

  private final String destination;
  private final TlsRequirement demand;
  private final AccountId owner;
  private final Dependencies means;
  private final RelayLimitsSettings.DestinationLimits most;
  private final ActorRef<RelayQueueCommand> queue;
  private final List<String> putOffBy;
  private final Runnable giveWay;
  private Optional<Route.Hops> way = Optional.empty();

  /** Where to go if what is being tried now does not help. */
  private final Deque<NextHop> others = new ArrayDeque<>();

  private Optional<Opened> open = Optional.empty();
  private final long startedAtNanos = System.nanoTime();

  /** What is being sent, for those recipients that no server has decided. */
  private Optional<InFlightItem> inHand = Optional.empty();

  /** What servers have made of it so far. */
  private final List<ServerResult> tries = new ArrayList<>();

  private long sendingAtNanos;

  /** Over the open connection. */
  private int sent;

  /** Set on the actor's thread, read on any. */
  private volatile boolean hasStopped;

  /**
   * A connection for messages that ask for no more than this of TLS.
   *
   * @param putOffBy servers that have put off the message that it is opened for
   */
  static Behavior<Command> create(
      String destination,
      TlsRequirement demand,
      List<String> putOffBy,
      AccountId owner,
      Dependencies means,
      ActorRef<RelayQueueCommand> queue) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new DeliveryConnection(
                        context, timers, destination, demand, putOffBy, owner, means, queue)));
  }

  private DeliveryConnection(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      String destination,
      TlsRequirement demand,
      List<String> putOffBy,
      AccountId owner,
      Dependencies means,
      ActorRef<RelayQueueCommand> queue) {
    super(context);
    this.timers = timers;
    this.destination = destination;
    this.demand = demand;
    this.putOffBy = putOffBy;
    this.owner = owner;
    this.means = means;
    this.most = means.settings().of(RouteName.parse(destination).destination());
    this.queue = queue;
    ActorRef<Command> self = context.getSelf();
    this.giveWay = () -> self.tell(new IdleTimeout());
    context.pipeToSelf(
        means.routes().find(destination, demand),
        (route, failure) ->
            new RouteFound(
                failure == null
                    ? route
                    : new Route.None(
                        new RemoteReply(0, "4.4.3", "route lookup failed: " + failure))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(RouteFound.class, this::onFound)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(OpenFailed.class, this::onNotOpened)
        .onMessage(Send.class, this::onSend)
        .onMessage(SendCompleted.class, this::onDone)
        .onMessage(IdleTimeout.class, this::onTooIdle)
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onFound(RouteFound found) {
    if (found.route() instanceof Route.None none) {
      return noWay(none.reply(), "");
    }
    Route.Hops hops = (Route.Hops) found.route();
    if (!means.limits().tryAcquireForHosts(hops.key(), most.connectionsToHosts())) {
      queue.tell(new ConnectionLimitReached(destination, getContext().getSelf()));
      return Behaviors.stopped();
    }
    way = Optional.of(hops);
    others.addAll(inOrder(putOffBy));
    connect();
    return this;
  }

  private String hosts() {
    return way.orElseThrow().key();
  }

  private List<NextHop> inOrder(List<String> lastOnes) {
    return means
        .ill()
        .inOrder(destination, way.orElseThrow().hops(), lastOnes, open.map(Opened::hop));
  }

  private void connect() {
    NextHop hop = others.remove();
    getContext()
        .pipeToSelf(
            means.transport().open(hop).thenApply(this::closedIfTooLate),
            (channel, failure) ->
                failure == null ? new Opened(hop, channel) : new OpenFailed(hop, failure));
  }

  /** A connection that comes about when nobody waits for it any more. On any thread. */
  private MailTransport.Channel closedIfTooLate(MailTransport.Channel channel) {
    if (hasStopped) {
      channel.close();
    }
    return channel;
  }

  private Behavior<Command> onNotOpened(OpenFailed not) {
    Throwable cause =
        not.failure() instanceof CompletionException && not.failure().getCause() != null
            ? not.failure().getCause()
            : not.failure();
    boolean isTlsInTheWay =
        cause instanceof HopFailedException failed
            && failed.stage() == HopFailedException.Stage.TLS
            && not.hop().security().mode() == HopSecurity.Mode.OPPORTUNISTIC
            && demand != TlsRequirement.VERIFIED;
    if (isTlsInTheWay) {
      // Nobody's certificate is asked for: mail in plain text is better than none (RFC 7435 3).
      others.addFirst(not.hop().inPlainText());
      connect();
      return this;
    }
    means.ill().markDown(destination, not.hop());
    // What a server says in its greeting is of the connection: later it may say otherwise.
    RemoteReply reply =
        cause instanceof HopFailedException failed
            ? failed.reply().asTemporary()
            : new RemoteReply(0, "4.4.1", "no connection: " + cause);
    String host = not.hop().host();
    inHand.ifPresent(item -> tries.add(ServerResult.notReached(host, item.recipients(), reply)));
    if (hasOthers()) {
      connect();
      return this;
    }
    means.limits().failed(hosts());
    return inHand.isPresent() ? finish(System.nanoTime()) : noWay(reply, host);
  }

  /** A message does not wait for more servers than these at a time: each may take minutes. */
  private boolean hasOthers() {
    return !others.isEmpty() && tries.size() < MAX_SERVERS_PER_ATTEMPT;
  }

  private Behavior<Command> noWay(RemoteReply reply, String host) {
    means.meters().connected(false, Duration.ofNanos(System.nanoTime() - startedAtNanos));
    queue.tell(new ConnectFailed(destination, getContext().getSelf(), demand, reply, host));
    return Behaviors.stopped();
  }

  private Behavior<Command> onOpened(Opened opened) {
    open = Optional.of(opened);
    sent = 0;
    if (inHand.isPresent()) {
      send(inHand.get());
    } else {
      means.meters().connected(true, Duration.ofNanos(System.nanoTime() - startedAtNanos));
      ready();
    }
    return this;
  }

  private void ready() {
    queue.tell(new ConnectionReady(destination, getContext().getSelf()));
    idles();
  }

  private Behavior<Command> onTooIdle(IdleTimeout idle) {
    if (inHand.isEmpty()) {
      queue.tell(new ConnectionIdle(destination, getContext().getSelf()));
      // If the queue has yet to write what became of the last message, it passes over this.
      idles();
    }
    return this;
  }

  private Behavior<Command> onSend(Send send) {
    timers.cancel(IDLE);
    means.limits().markBusy(hosts(), giveWay);
    QueueItem item = send.item();
    InFlightItem sending =
        new InFlightItem(
            item, send.content(), item.waiting().stream().map(RecipientState::address).toList());
    inHand = Optional.of(sending);
    tries.clear();
    others.clear();
    others.addAll(inOrder(item.putOffBy()));
    NextHop here = open.orElseThrow().hop();
    if (others.getFirst().host().equals(here.host())) {
      others.removeIf(here::isSameServer);
      send(sending);
    } else {
      leave();
      connect();
    }
    return this;
  }

  private void send(InFlightItem item) {
    sendingAtNanos = System.nanoTime();
    getContext()
        .pipeToSelf(
            item.send(
                means.contents(), owner, open.orElseThrow().channel(), getContext().getSystem()),
            (answered, never) -> new SendCompleted(answered, System.nanoTime()));
  }

  /** The message goes on to another server. */
  private void leave() {
    open.ifPresent(opened -> opened.channel().close());
    open = Optional.empty();
  }

  private Behavior<Command> onDone(SendCompleted done) {
    Opened to = open.orElseThrow();
    InFlightItem item = inHand.orElseThrow();
    boolean isLost = done.answered().isLost();
    ServerResult at =
        new ServerResult(
            isLost ? "" : to.hop().host(),
            isLost ? "" : to.channel().tls().orElse(""),
            done.answered().outcomes());
    if (sent > 0 && tries.isEmpty() && at.isUntouched()) {
      // Servers close a connection after some messages, or some time, and there is no harm in that.
      queue.tell(new NotAttempted(destination, getContext().getSelf(), item.item()));
      return Behaviors.stopped();
    }
    sent++;
    tries.add(at);
    if (isLost) {
      log.error("{}: the content of a message that was accepted is lost", item.item().content());
    }
    means
        .meters()
        .sent(!at.isConnectionAtFault(), Duration.ofNanos(done.readAtNanos() - sendingAtNanos));
    if (at.isPossiblyOverloaded()) {
      means.limits().failed(hosts());
    } else if (!isLost) {
      means.limits().succeeded(hosts());
    }
    if (at.isUnhealthy()) {
      means.ill().markDown(destination, to.hop());
    } else {
      means.ill().markUp(destination, to.hop());
    }
    List<MailAddress> forOthers = at.recipientsForOtherServers();
    // What it has taken for some is to be written before anything else is sent (RFC 1047).
    if (forOthers.isEmpty() || at.hasDelivered() || !hasOthers()) {
      return finish(done.readAtNanos());
    }
    inHand = Optional.of(item.forRecipients(forOthers));
    leave();
    connect();
    return this;
  }

  /** The queue gives the next message when what became of this one is durable. */
  private Behavior<Command> finish(long readAtNanos) {
    DeliveryAttempt attempt = new DeliveryAttempt(inHand.orElseThrow().item(), tries, readAtNanos);
    inHand = Optional.empty();
    boolean isLast =
        open.filter(to -> to.channel().isUsable()).isEmpty()
            || sent >= most.messagesPerConnection();
    queue.tell(new AttemptCompleted(destination, getContext().getSelf(), attempt, isLast));
    if (isLast) {
      return Behaviors.stopped();
    }
    idles();
    return this;
  }

  /** It keeps its place for a while, unless that is wanted for another destination's mail. */
  private void idles() {
    timers.startSingleTimer(IDLE, new IdleTimeout(), means.settings().idle());
    means.limits().markIdle(hosts(), giveWay);
  }

  private Behavior<Command> onStop() {
    hasStopped = true;
    way.ifPresent(hops -> means.limits().markBusy(hops.key(), giveWay));
    leave();
    way.ifPresent(hops -> means.limits().releaseForHosts(hops.key()));
    return this;
  }
}
