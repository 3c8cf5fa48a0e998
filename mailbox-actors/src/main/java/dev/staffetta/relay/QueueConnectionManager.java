package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.AttemptCompleted;
import dev.staffetta.relay.RelayQueueCommand.ConnectFailed;
import dev.staffetta.relay.RelayQueueCommand.ConnectionEnded;
import dev.staffetta.relay.RelayQueueCommand.ConnectionIdle;
import dev.staffetta.relay.RelayQueueCommand.ConnectionLimitReached;
import dev.staffetta.relay.RelayQueueCommand.ConnectionReady;
import dev.staffetta.relay.RelayQueueCommand.Drain;
import dev.staffetta.relay.RelayQueueCommand.NotAttempted;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.route.RouteName;
import dev.staffetta.relay.route.TlsRequirement;
import dev.staffetta.smtp.client.RemoteReply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a queue's connections to destinations: hands them the items that are ready, and persists
 * the outcomes.
 */
final class QueueConnectionManager {
  private static final Logger log = LoggerFactory.getLogger(QueueConnectionManager.class);
  private static final Duration CONNECTION_LIMIT_RETRY_DELAY = Duration.ofMillis(100);

  /** How long no delivery is started after a drain request; the queue should have moved by then. */
  private static final Duration DRAIN_DURATION = Duration.ofSeconds(10);

  /**
   * The minimum time between drains: a failed move is retried soon, and mail should not pause for
   * each retry.
   */
  private static final Duration MIN_DRAIN_INTERVAL = Duration.ofMinutes(2);

  /** The drain duration at shutdown, longer than any node takes to stop. */
  private static final Duration SHUTDOWN_DRAIN_DURATION = Duration.ofHours(1);

  private final QueueContext queueContext;
  private final QueueWriter writer;
  private final QueueDestinations destinations;
  private final DsnDispatcher dsnDispatcher;

  /** The number of items handed to connections whose outcome is not yet persisted. */
  private int inFlightCount;

  /** The number of deferrals that are not yet persisted. */
  private int pendingDeferralCount;

  private long drainUntilNanos = System.nanoTime() - MIN_DRAIN_INTERVAL.toNanos();
  private final List<CompletableFuture<Void>> drainWaiters = new ArrayList<>();

  QueueConnectionManager(
      QueueContext queueContext,
      QueueWriter writer,
      QueueDestinations destinations,
      DsnDispatcher dsnDispatcher) {
    this.queueContext = queueContext;
    this.writer = writer;
    this.destinations = destinations;
    this.dsnDispatcher = dsnDispatcher;
  }

  /**
   * Starts draining before the queue moves, so that deliveries in flight get their replies here.
   */
  void onDrain(Drain drain) {
    long now = System.nanoTime();
    if (!drain.isLast() && now - drainUntilNanos < MIN_DRAIN_INTERVAL.toNanos()) {
      drain.settled().complete(null);
      return;
    }
    Duration pause = drain.isLast() ? SHUTDOWN_DRAIN_DURATION : DRAIN_DURATION;
    drainUntilNanos = now + pause.toNanos();
    queueContext.timers().startSingleTimer(DRAIN_DURATION, Signal.PUMP, pause.plusMillis(1));
    drainWaiters.add(drain.settled());
    writer.flushPending();
    completeDrainIfIdle();
  }

  private boolean isDraining() {
    return System.nanoTime() - drainUntilNanos < 0;
  }

  private void onOutcomePersisted() {
    inFlightCount--;
    completeDrainIfIdle();
  }

  private void completeDrainIfIdle() {
    if (inFlightCount == 0) {
      drainWaiters.forEach(waiter -> waiter.complete(null));
      drainWaiters.clear();
    }
  }

  /** Opens connections for the ready items, and returns whether it opened any. */
  boolean connect(DestinationState destination) {
    if (isDraining()
        || destination.ready.isEmpty()
        || destination.rate.waitMillis(queueContext.millis()) > 0) {
      return false;
    }
    int maxConnections =
        destination.failures > 0
            ? 1
            : queueContext
                .means()
                .delivery()
                .settings()
                .of(RouteName.parse(destination.name).destination())
                .connectionsToHosts();
    boolean connected = false;
    int free = destination.connections.size() - destination.sending.size();
    while (free < destination.ready.size() && destination.connections.size() < maxConnections) {
      DestinationState.Connection connection =
          new DestinationState.Connection(
              destination.health(), destination.demand(), destination.deferringServers(free));
      if (!queueContext.means().delivery().limits().tryAcquire(connection.standing())) {
        return connected;
      }
      ActorRef<DeliveryConnection.Command> actor =
          queueContext
              .context()
              .spawnAnonymous(
                  DeliveryConnection.create(
                      destination.name,
                      connection.demand(),
                      connection.putOffBy(),
                      queueContext.owner(),
                      queueContext.means().delivery(),
                      queueContext.context().getSelf()));
      // The actor is not restarted: its termination counts as a failed attempt, and a new one is
      // started when needed.
      queueContext.context().watchWith(actor, new ConnectionEnded(destination.name, actor));
      destination.connections.put(actor, connection);
      free++;
      connected = true;
    }
    return connected;
  }

  void onReady(ConnectionReady ready) {
    assignNextItem(destinations.get(ready.destination()), ready.connection());
    destinations.scheduleDispatch();
  }

  void serveIdle(DestinationState destination) {
    for (ActorRef<DeliveryConnection.Command> connection : List.copyOf(destination.idle)) {
      if (isDraining()
          || destination.ready.isEmpty()
          || destination.rate.waitMillis(queueContext.millis()) > 0) {
        return;
      }
      destination.idle.remove(connection);
      assignNextItem(destination, connection);
    }
    if (!destination.ready.isEmpty()) {
      // Flush, since a connection may become free once its last outcome is persisted.
      writer.flushPending();
    }
  }

  private void assignNextItem(
      DestinationState destination, ActorRef<DeliveryConnection.Command> connection) {
    DestinationState.Connection connectionState = destination.connections.get(connection);
    if (connectionState == null) {
      return;
    }
    if (isDraining()
        || destination.ready.isEmpty()
        || destination.rate.waitMillis(queueContext.millis()) > 0) {
      destination.idle.add(connection);
      return;
    }
    Optional<QueueItem> next =
        destination.ready.stream()
            .filter(item -> connectionState.demand().satisfies(item.mail().tls()))
            // Prefer items deferred by the same servers; others may need another server, and so a
            // new connection.
            .min(Comparator.comparing(item -> !item.putOffBy().equals(connectionState.putOffBy())));
    if (next.isEmpty()) {
      connection.tell(new DeliveryConnection.Close());
      return;
    }
    destination.rate.take(queueContext.millis());
    destination.ready.remove(next.get());
    destination.connections.put(connection, connectionState.sending(next.get()));
    destination.sending.put(connection, next.get());
    inFlightCount++;
    connection.tell(new DeliveryConnection.Send(next.get(), destinations.content(next.get())));
  }

  void onSent(AttemptCompleted completed) {
    DestinationState destination = destinations.get(completed.destination());
    DeliveryAttempt attempt = completed.attempt();
    Instant now = queueContext.now();
    QueueItem before = attempt.item();
    destination.sending.remove(completed.connection());
    attempt.tries().forEach(result -> log(before, result));
    if (attempt.isConnectionAtFault()) {
      destination.failed(now.toEpochMilli(), queueContext.progress());
    } else if (destination.markWorking(completed.connection())) {
      log.info("{}: {} is reachable", queueContext.id(), destination.name);
    }
    QueueItem after = queueContext.progress().after(attempt, now);
    Runnable onPersisted =
        () -> {
          queueContext.meters().recorded(attempt);
          onOutcomePersisted();
          if (!completed.isLast()) {
            assignNextItem(destination, completed.connection());
          }
          destinations.scheduleDispatch();
        };
    if (after.isFinished() && !destination.hasMore(now.toEpochMilli()) && !isDraining()) {
      dsnDispatcher.finish(before, after, onPersisted);
    } else {
      dsnDispatcher.change(before, after, onPersisted);
    }
  }

  private static void log(QueueItem item, DeliveryAttempt.ServerResult result) {
    result
        .outcomes()
        .forEach(
            outcome ->
                log.info(
                    "{}: {} to {} at {} ({}), attempt {}: {} {}",
                    item.content(),
                    item.id(),
                    outcome.recipient(),
                    result.host(),
                    result.tls().isEmpty() ? "plain" : result.tls(),
                    item.failures() + 1,
                    outcome.result(),
                    outcome.reply()));
  }

  /** Requeues the item unchanged, for the next connection. */
  void onNotAttempted(NotAttempted notAttempted) {
    DestinationState destination = destinations.get(notAttempted.destination());
    if (destination.sending.remove(notAttempted.connection()) != null) {
      destination.ready.addFirst(notAttempted.item());
      onOutcomePersisted();
    }
    destinations.scheduleDispatch();
  }

  void onIdle(ConnectionIdle idle) {
    if (destinations.get(idle.destination()).idle.remove(idle.connection())) {
      idle.connection().tell(new DeliveryConnection.Close());
    }
  }

  void onConnectFailed(ConnectFailed failure) {
    DestinationState destination = destinations.get(failure.destination());
    String hostSuffix = failure.host().isEmpty() ? "" : " by " + failure.host();
    log.info(
        "{}: cannot deliver to {}{}: {}",
        queueContext.id(),
        destination.name,
        hostSuffix,
        failure.reply());
    if (failure.demand() == TlsRequirement.VERIFIED) {
      List<QueueItem> affected =
          destination.ready.stream()
              .filter(item -> item.mail().tls() == TlsRequirement.VERIFIED)
              .toList();
      destination.ready.removeAll(affected);
      // The destination may still accept mail without REQUIRETLS.
      affected.forEach(item -> defer(item, failure, false));
      return;
    }
    destination.failed(failure, queueContext.millis(), queueContext.progress());
    List<QueueItem> affected = destination.ready.stream().filter(destination::isFailing).toList();
    destination.ready.removeAll(affected);
    affected.forEach(item -> defer(item, failure, true));
    destinations.scheduleDispatch();
  }

  void defer(QueueItem item, ConnectFailed failure, boolean isDestinationAtFault) {
    pendingDeferralCount++;
    dsnDispatcher.change(
        item,
        queueContext
            .progress()
            .failed(
                item, failure.reply(), failure.host(), isDestinationAtFault, queueContext.now()),
        () -> {
          pendingDeferralCount--;
          destinations.scheduleDispatch();
        });
  }

  int pendingDeferrals() {
    return pendingDeferralCount;
  }

  void onConnectionLimitReached(ConnectionLimitReached limitReached) {
    destinations.get(limitReached.destination()).restsUntilMillis =
        queueContext.millis() + CONNECTION_LIMIT_RETRY_DELAY.toMillis();
  }

  void onEnded(ConnectionEnded ended) {
    DestinationState destination = destinations.get(ended.destination());
    destination.idle.remove(ended.connection());
    DestinationState.Connection connection = destination.connections.remove(ended.connection());
    if (connection != null) {
      queueContext.means().delivery().limits().release(connection.standing());
    }
    QueueItem lost = destination.sending.remove(ended.connection());
    if (lost != null) {
      log.warn("{}: the delivery of {} ended without a result", lost.content(), lost.id());
      dsnDispatcher.change(
          lost,
          queueContext
              .progress()
              .failed(
                  lost,
                  new RemoteReply(0, "4.3.0", "the delivery ended without a result"),
                  "",
                  false,
                  queueContext.now()),
          this::onOutcomePersisted);
    }
    destinations.scheduleDispatch();
  }
}
