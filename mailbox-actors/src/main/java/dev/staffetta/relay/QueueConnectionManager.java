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

  /** How long it begins nothing after it was told to settle: it should have moved by then. */
  private static final Duration DRAIN_DURATION = Duration.ofSeconds(10);

  /** A move that fails is tried again soon; mail does not wait for each try. */
  private static final Duration MIN_DRAIN_INTERVAL = Duration.ofMinutes(2);

  /** Longer than a node takes to stop. */
  private static final Duration SHUTDOWN_DRAIN_DURATION = Duration.ofHours(1);

  private final QueueContext work;
  private final QueueWriter writing;
  private final QueueDestinations destinations;
  private final DsnDispatcher reports;

  /** Items that were given to a connection, and what became of them is not written. */
  private int underWay;

  /** Items that were put off, and that is not written. */
  private int puttingOff;

  private long settlesUntilNanos = System.nanoTime() - MIN_DRAIN_INTERVAL.toNanos();
  private final List<CompletableFuture<Void>> settling = new ArrayList<>();

  QueueConnectionManager(
      QueueContext work,
      QueueWriter writing,
      QueueDestinations destinations,
      DsnDispatcher reports) {
    this.work = work;
    this.writing = writing;
    this.destinations = destinations;
    this.reports = reports;
  }

  /** The queue is about to move: what is under way is to have its answer here. */
  void onDrain(Drain settle) {
    long now = System.nanoTime();
    if (!settle.isLast() && now - settlesUntilNanos < MIN_DRAIN_INTERVAL.toNanos()) {
      settle.settled().complete(null);
      return;
    }
    Duration pause = settle.isLast() ? SHUTDOWN_DRAIN_DURATION : DRAIN_DURATION;
    settlesUntilNanos = now + pause.toNanos();
    work.timers().startSingleTimer(DRAIN_DURATION, Signal.PUMP, pause.plusMillis(1));
    settling.add(settle.settled());
    writing.flushPending();
    completeIfSettled();
  }

  private boolean isSettling() {
    return System.nanoTime() - settlesUntilNanos < 0;
  }

  private void written() {
    underWay--;
    completeIfSettled();
  }

  private void completeIfSettled() {
    if (underWay == 0) {
      settling.forEach(settled -> settled.complete(null));
      settling.clear();
    }
  }

  /** Opens connections for what is ready; whether there is a new one. */
  boolean connect(DestinationState to) {
    if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
      return false;
    }
    int most =
        to.failures > 0
            ? 1
            : work.means()
                .delivery()
                .settings()
                .of(RouteName.parse(to.name).destination())
                .connectionsToHosts();
    boolean connected = false;
    int free = to.connections.size() - to.sending.size();
    while (free < to.ready.size() && to.connections.size() < most) {
      DestinationState.Connection connection =
          new DestinationState.Connection(to.health(), to.demand(), to.deferringServers(free));
      if (!work.means().delivery().limits().tryAcquire(connection.standing())) {
        return connected;
      }
      ActorRef<DeliveryConnection.Command> actor =
          work.context()
              .spawnAnonymous(
                  DeliveryConnection.create(
                      to.name,
                      connection.demand(),
                      connection.putOffBy(),
                      work.owner(),
                      work.means().delivery(),
                      work.context().getSelf()));
      // It is not restarted: its end is an attempt in vain, and a fresh one starts when it is time.
      work.context().watchWith(actor, new ConnectionEnded(to.name, actor));
      to.connections.put(actor, connection);
      free++;
      connected = true;
    }
    return connected;
  }

  void onReady(ConnectionReady ready) {
    give(destinations.get(ready.destination()), ready.connection());
    destinations.scheduleDispatch();
  }

  void serveIdle(DestinationState to) {
    for (ActorRef<DeliveryConnection.Command> connection : List.copyOf(to.idle)) {
      if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
        return;
      }
      to.idle.remove(connection);
      give(to, connection);
    }
    if (!to.ready.isEmpty()) {
      // A connection may be free once what it sent last is written.
      writing.flushPending();
    }
  }

  private void give(DestinationState to, ActorRef<DeliveryConnection.Command> connection) {
    DestinationState.Connection kind = to.connections.get(connection);
    if (kind == null) {
      return;
    }
    if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
      to.idle.add(connection);
      return;
    }
    Optional<QueueItem> next =
        to.ready.stream()
            .filter(item -> kind.demand().satisfies(item.mail().tls()))
            // Others may be for another server, and cost a connection.
            .min(Comparator.comparing(item -> !item.putOffBy().equals(kind.putOffBy())));
    if (next.isEmpty()) {
      connection.tell(new DeliveryConnection.Close());
      return;
    }
    to.rate.take(work.millis());
    to.ready.remove(next.get());
    to.connections.put(connection, kind.sending(next.get()));
    to.sending.put(connection, next.get());
    underWay++;
    connection.tell(new DeliveryConnection.Send(next.get(), destinations.content(next.get())));
  }

  void onSent(AttemptCompleted sent) {
    DestinationState to = destinations.get(sent.destination());
    DeliveryAttempt attempt = sent.attempt();
    Instant now = work.now();
    QueueItem before = attempt.item();
    to.sending.remove(sent.connection());
    attempt.tries().forEach(at -> log(before, at));
    if (attempt.isConnectionAtFault()) {
      to.failed(now.toEpochMilli(), work.progress());
    } else if (to.markWorking(sent.connection())) {
      log.info("{}: {} is reachable", work.id(), to.name);
    }
    QueueItem after = work.progress().after(attempt, now);
    Runnable then =
        () -> {
          work.meters().recorded(attempt);
          written();
          if (!sent.isLast()) {
            give(to, sent.connection());
          }
          destinations.scheduleDispatch();
        };
    if (after.isFinished() && !to.hasMore(now.toEpochMilli()) && !isSettling()) {
      reports.finish(before, after, then);
    } else {
      reports.change(before, after, then);
    }
  }

  private static void log(QueueItem item, DeliveryAttempt.ServerResult at) {
    at.outcomes()
        .forEach(
            outcome ->
                log.info(
                    "{}: {} to {} at {} ({}), attempt {}: {} {}",
                    item.content(),
                    item.id(),
                    outcome.recipient(),
                    at.host(),
                    at.tls().isEmpty() ? "plain" : at.tls(),
                    item.failures() + 1,
                    outcome.result(),
                    outcome.reply()));
  }

  /** The item is as it was, and goes over the next connection. */
  void onNotAttempted(NotAttempted untouched) {
    DestinationState to = destinations.get(untouched.destination());
    if (to.sending.remove(untouched.connection()) != null) {
      to.ready.addFirst(untouched.item());
      written();
    }
    destinations.scheduleDispatch();
  }

  void onIdle(ConnectionIdle idle) {
    if (destinations.get(idle.destination()).idle.remove(idle.connection())) {
      idle.connection().tell(new DeliveryConnection.Close());
    }
  }

  void onConnectFailed(ConnectFailed no) {
    DestinationState to = destinations.get(no.destination());
    String by = no.host().isEmpty() ? "" : " by " + no.host();
    log.info("{}: cannot deliver to {}{}: {}", work.id(), to.name, by, no.reply());
    if (no.demand() == TlsRequirement.VERIFIED) {
      List<QueueItem> those =
          to.ready.stream().filter(item -> item.mail().tls() == TlsRequirement.VERIFIED).toList();
      to.ready.removeAll(those);
      // It takes other mail, for all that is known.
      those.forEach(item -> defer(item, no, false));
      return;
    }
    to.failed(no, work.millis(), work.progress());
    List<QueueItem> those = to.ready.stream().filter(to::isFailing).toList();
    to.ready.removeAll(those);
    those.forEach(item -> defer(item, no, true));
    destinations.scheduleDispatch();
  }

  void defer(QueueItem item, ConnectFailed no, boolean isDestinationAtFault) {
    puttingOff++;
    reports.change(
        item,
        work.progress().failed(item, no.reply(), no.host(), isDestinationAtFault, work.now()),
        () -> {
          puttingOff--;
          destinations.scheduleDispatch();
        });
  }

  int pendingDeferrals() {
    return puttingOff;
  }

  void onConnectionLimitReached(ConnectionLimitReached crowded) {
    destinations.get(crowded.destination()).restsUntilMillis =
        work.millis() + CONNECTION_LIMIT_RETRY_DELAY.toMillis();
  }

  void onEnded(ConnectionEnded ended) {
    DestinationState to = destinations.get(ended.destination());
    to.idle.remove(ended.connection());
    DestinationState.Connection connection = to.connections.remove(ended.connection());
    if (connection != null) {
      work.means().delivery().limits().release(connection.standing());
    }
    QueueItem lost = to.sending.remove(ended.connection());
    if (lost != null) {
      log.warn("{}: the delivery of {} ended without a result", lost.content(), lost.id());
      reports.change(
          lost,
          work.progress()
              .failed(
                  lost,
                  new RemoteReply(0, "4.3.0", "the delivery ended without a result"),
                  "",
                  false,
                  work.now()),
          this::written);
    }
    destinations.scheduleDispatch();
  }
}
