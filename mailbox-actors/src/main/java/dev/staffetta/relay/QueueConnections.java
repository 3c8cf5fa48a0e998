package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.Crowded;
import dev.staffetta.relay.RelayQueueCommand.Ended;
import dev.staffetta.relay.RelayQueueCommand.Idle;
import dev.staffetta.relay.RelayQueueCommand.NoWay;
import dev.staffetta.relay.RelayQueueCommand.Ready;
import dev.staffetta.relay.RelayQueueCommand.Sent;
import dev.staffetta.relay.RelayQueueCommand.Settle;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.RelayQueueCommand.Untouched;
import dev.staffetta.relay.route.TlsDemand;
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
final class QueueConnections {
  private static final Logger log = LoggerFactory.getLogger(QueueConnections.class);
  private static final Duration CROWDED_PAUSE = Duration.ofMillis(100);

  /** How long it begins nothing after it was told to settle: it should have moved by then. */
  private static final Duration SETTLED = Duration.ofSeconds(10);

  /** A move that fails is tried again soon; mail does not wait for each try. */
  private static final Duration BETWEEN_SETTLINGS = Duration.ofMinutes(2);

  /** Longer than a node takes to stop. */
  private static final Duration FOR_GOOD = Duration.ofHours(1);

  private final QueueWork work;
  private final QueueWriting writing;
  private final QueueDestinations destinations;
  private final DueReports reports;

  /** Items that were given to a connection, and what became of them is not written. */
  private int underWay;

  /** Items that were put off, and that is not written. */
  private int puttingOff;

  private long settlesUntilNanos = System.nanoTime() - BETWEEN_SETTLINGS.toNanos();
  private final List<CompletableFuture<Void>> settling = new ArrayList<>();

  QueueConnections(
      QueueWork work, QueueWriting writing, QueueDestinations destinations, DueReports reports) {
    this.work = work;
    this.writing = writing;
    this.destinations = destinations;
    this.reports = reports;
  }

  /** The queue is about to move: what is under way is to have its answer here. */
  void onSettle(Settle settle) {
    long now = System.nanoTime();
    if (!settle.isLast() && now - settlesUntilNanos < BETWEEN_SETTLINGS.toNanos()) {
      settle.settled().complete(null);
      return;
    }
    Duration pause = settle.isLast() ? FOR_GOOD : SETTLED;
    settlesUntilNanos = now + pause.toNanos();
    work.timers().startSingleTimer(SETTLED, Signal.PUMP, pause.plusMillis(1));
    settling.add(settle.settled());
    writing.writeWaiting();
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
  boolean connect(Destination to) {
    if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
      return false;
    }
    int most =
        to.failures > 0 ? 1 : work.means().delivery().settings().of(to.name).connectionsToHosts();
    boolean connected = false;
    int free = to.connections.size() - to.sending.size();
    while (free < to.ready.size() && to.connections.size() < most) {
      Destination.Connection connection =
          new Destination.Connection(to.standing(), to.demand(), to.putOffBy(free));
      if (!work.means().delivery().limits().take(connection.standing())) {
        return connected;
      }
      ActorRef<Delivery.Command> actor =
          work.context()
              .spawnAnonymous(
                  Delivery.create(
                      to.name,
                      connection.demand(),
                      connection.putOffBy(),
                      work.owner(),
                      work.means().delivery(),
                      work.context().getSelf()));
      // It is not restarted: its end is an attempt in vain, and a fresh one starts when it is time.
      work.context().watchWith(actor, new Ended(to.name, actor));
      to.connections.put(actor, connection);
      free++;
      connected = true;
    }
    return connected;
  }

  void onReady(Ready ready) {
    give(destinations.get(ready.destination()), ready.connection());
    destinations.pumpSoon();
  }

  void serveIdle(Destination to) {
    for (ActorRef<Delivery.Command> connection : List.copyOf(to.idle)) {
      if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
        return;
      }
      to.idle.remove(connection);
      give(to, connection);
    }
    if (!to.ready.isEmpty()) {
      // A connection may be free once what it sent last is written.
      writing.writeWaiting();
    }
  }

  private void give(Destination to, ActorRef<Delivery.Command> connection) {
    Destination.Connection kind = to.connections.get(connection);
    if (kind == null) {
      return;
    }
    if (isSettling() || to.ready.isEmpty() || to.rate.waitMillis(work.millis()) > 0) {
      to.idle.add(connection);
      return;
    }
    Optional<QueueItem> next =
        to.ready.stream()
            .filter(item -> kind.demand().suffices(item.mail().tls()))
            // Others may be for another server, and cost a connection.
            .min(Comparator.comparing(item -> !item.putOffBy().equals(kind.putOffBy())));
    if (next.isEmpty()) {
      connection.tell(new Delivery.Close());
      return;
    }
    to.rate.take(work.millis());
    to.ready.remove(next.get());
    to.connections.put(connection, kind.sending(next.get()));
    to.sending.put(connection, next.get());
    underWay++;
    connection.tell(new Delivery.Send(next.get(), destinations.content(next.get())));
  }

  void onSent(Sent sent) {
    Destination to = destinations.get(sent.destination());
    AttemptedSend attempt = sent.attempt();
    Instant now = work.now();
    QueueItem before = attempt.item();
    to.sending.remove(sent.connection());
    attempt.tries().forEach(at -> log(before, at));
    if (attempt.isConnectionAtFault()) {
      to.failed(now.toEpochMilli(), work.progress());
    } else if (to.works(sent.connection())) {
      log.info("{}: {} works", work.id(), to.name);
    }
    QueueItem after = work.progress().after(attempt, now);
    Runnable then =
        () -> {
          work.meters().recorded(attempt);
          written();
          if (!sent.isLast()) {
            give(to, sent.connection());
          }
          destinations.pumpSoon();
        };
    if (after.isFinished() && !to.hasMore(now.toEpochMilli()) && !isSettling()) {
      reports.finish(before, after, then);
    } else {
      reports.change(before, after, then);
    }
  }

  private static void log(QueueItem item, AttemptedSend.AtServer at) {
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
  void onUntouched(Untouched untouched) {
    Destination to = destinations.get(untouched.destination());
    if (to.sending.remove(untouched.connection()) != null) {
      to.ready.addFirst(untouched.item());
      written();
    }
    destinations.pumpSoon();
  }

  void onIdle(Idle idle) {
    if (destinations.get(idle.destination()).idle.remove(idle.connection())) {
      idle.connection().tell(new Delivery.Close());
    }
  }

  void onNoWay(NoWay no) {
    Destination to = destinations.get(no.destination());
    String by = no.host().isEmpty() ? "" : " by " + no.host();
    log.info("{}: no way to {}{}: {}", work.id(), to.name, by, no.reply());
    if (no.demand() == TlsDemand.VERIFIED) {
      List<QueueItem> those =
          to.ready.stream().filter(item -> item.mail().tls() == TlsDemand.VERIFIED).toList();
      to.ready.removeAll(those);
      // It takes other mail, for all that is known.
      those.forEach(item -> putOff(item, no, false));
      return;
    }
    to.failed(no, work.millis(), work.progress());
    List<QueueItem> those = to.ready.stream().filter(to::isFailing).toList();
    to.ready.removeAll(those);
    those.forEach(item -> putOff(item, no, true));
    destinations.pumpSoon();
  }

  void putOff(QueueItem item, NoWay no, boolean isDestinationAtFault) {
    puttingOff++;
    reports.change(
        item,
        work.progress().failed(item, no.reply(), no.host(), isDestinationAtFault, work.now()),
        () -> {
          puttingOff--;
          destinations.pumpSoon();
        });
  }

  int puttingOff() {
    return puttingOff;
  }

  void onCrowded(Crowded crowded) {
    destinations.get(crowded.destination()).restsUntilMillis =
        work.millis() + CROWDED_PAUSE.toMillis();
  }

  void onEnded(Ended ended) {
    Destination to = destinations.get(ended.destination());
    to.idle.remove(ended.connection());
    Destination.Connection connection = to.connections.remove(ended.connection());
    if (connection != null) {
      work.means().delivery().limits().giveBack(connection.standing());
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
    destinations.pumpSoon();
  }
}
