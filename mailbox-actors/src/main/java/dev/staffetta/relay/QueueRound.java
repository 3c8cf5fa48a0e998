package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.Loaded;
import dev.staffetta.relay.RelayQueueCommand.Signal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Visits the destinations in turn, loads the items that are due, and has connections opened for
 * them.
 */
final class QueueRound {
  private static final Duration LONGEST_SLEEP = Duration.ofHours(1);
  private static final Duration SHORTEST_SLEEP = Duration.ofMillis(100);

  /**
   * Items that are being put off or given up, at which no more are read for that: reading is
   * quicker than writing, and new mail would wait behind all that is due.
   */
  static final int MOST_PUT_OFF = 2 * Destination.PAGE;

  private final QueueWork work;
  private final QueueDestinations destinations;
  private final QueueConnections connections;
  private final DueReports reports;

  QueueRound(
      QueueWork work,
      QueueDestinations destinations,
      QueueConnections connections,
      DueReports reports) {
    this.work = work;
    this.destinations = destinations;
    this.connections = connections;
    this.reports = reports;
  }

  void pump() {
    long now = work.millis();
    long next = Long.MAX_VALUE;
    List<String> served = new ArrayList<>();
    Collection<Destination> all = destinations.all();
    int room = roomToPutOff(all);
    for (Destination to : all) {
      to.hasPutOff(now);
      if (to.failure.isEmpty() && to.isOpen(now)) {
        load(to, now);
      } else if (to.failure.isPresent() && room > 0 && load(to, now)) {
        room -= Destination.PAGE;
        served.add(to.name);
      }
      if (to.isOpen(now)) {
        connections.serveIdle(to);
        if (connections.connect(to)) {
          served.add(to.name);
        }
      }
      long wakes = wakes(to, now);
      next = Math.min(next, to.isTlsAtFault ? wakes : Math.max(wakes, to.restsUntilMillis));
    }
    // Those that got a connection, or a page put off, come last next time.
    destinations.served(served);
    if (next < Long.MAX_VALUE) {
      work.timers()
          .startSingleTimer(
              Signal.PUMP,
              Signal.PUMP,
              Duration.ofMillis(
                  Math.min(
                      LONGEST_SLEEP.toMillis(), Math.max(SHORTEST_SLEEP.toMillis(), next - now))));
    }
  }

  private int roomToPutOff(Collection<Destination> all) {
    int room = MOST_PUT_OFF - connections.puttingOff() - reports.underWay();
    for (Destination to : all) {
      room -= to.isLoading && to.failure.isPresent() ? Destination.PAGE : 0;
    }
    return room;
  }

  /** When there is something to do for a destination, if nothing comes before. */
  private static long wakes(Destination to, long now) {
    long rateMillis = to.rate.waitMillis(now);
    if (!to.ready.isEmpty() && (to.connections.isEmpty() || rateMillis > 0)) {
      return now + Math.max(SHORTEST_SLEEP.toMillis(), rateMillis);
    }
    return Math.min(to.nextDueMillis, to.probeAtMillis);
  }

  /** Whether it has begun to read. */
  private boolean load(Destination to, long now) {
    if (to.isLoading || to.ready.size() >= Destination.PAGE) {
      return false;
    }
    boolean isDue =
        to.loadedTo.isPresent()
            || to.nextDueMillis <= now
            || (to.isBack && to.nextDueMillis != QueueKeys.HELD);
    boolean isProbe =
        !isDue && now >= to.probeAtMillis && to.ready.isEmpty() && to.connections.isEmpty();
    if (!isDue && !isProbe) {
      return false;
    }
    to.isLoading = true;
    if (now >= to.probeAtMillis) {
      to.probeAtMillis = Long.MAX_VALUE;
    }
    // Looking for one to find out with says nothing of the others.
    if (to.loadedTo.isEmpty() && !isProbe) {
      to.nextDueMillis = Long.MAX_VALUE;
    }
    WaitingMail.Wanted wanted =
        new WaitingMail.Wanted(
            to.name,
            Instant.ofEpochMilli(now),
            to.loadedTo,
            Set.copyOf(to.busy),
            to.isBack || isProbe,
            isProbe ? 1 : Destination.PAGE);
    work.context()
        .pipeToSelf(
            work.read(mail -> mail.due(wanted)),
            (due, failure) ->
                failure == null
                    ? new Loaded(
                        to.name,
                        due.items(),
                        due.nextDueMillis(),
                        isProbe ? Optional.empty() : due.last(),
                        false)
                    : new Loaded(to.name, List.of(), now, Optional.empty(), true));
    return true;
  }

  void onLoaded(Loaded loaded) {
    Destination to = destinations.get(loaded.destination());
    to.isLoading = false;
    to.loadedTo = loaded.last();
    if (to.isStale) {
      to.isStale = false;
      to.loadedTo = Optional.empty();
      to.nextDueMillis = 0;
      destinations.pumpSoon();
      return;
    }
    to.nextDueMillis = Math.min(to.nextDueMillis, loaded.nextDueMillis());
    if (loaded.isFailed()) {
      to.restsUntilMillis = Math.max(to.restsUntilMillis, work.millis() + 1000);
    } else if (loaded.last().isEmpty()) {
      // All that is due, or waits for it, has been gone through.
      to.isBack = false;
    }
    for (QueueItem item : loaded.items()) {
      if (!to.busy.add(item.id())) {
        continue;
      }
      if (item.hasReportsDue()) {
        reports.send(item);
      } else if (to.isFailing(item)) {
        connections.putOff(item, to.failure.orElseThrow(), true);
      } else {
        to.ready.add(item);
      }
    }
    to.hasPutOff(work.millis());
    connections.serveIdle(to);
    destinations.pumpSoon();
  }
}
