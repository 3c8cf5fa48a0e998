package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.DueItemsLoaded;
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
final class QueueScheduler {
  private static final Duration MAX_SLEEP = Duration.ofHours(1);
  private static final Duration MIN_SLEEP = Duration.ofMillis(100);

  /**
   * The number of unpersisted deferrals and bounces at which no more items are loaded for deferral:
   * reading is faster than writing, and new mail would wait behind the whole backlog.
   */
  static final int MAX_PENDING_DEFERRALS = 2 * DestinationState.PAGE_SIZE;

  private final QueueContext queueContext;
  private final QueueDestinations destinations;
  private final QueueConnectionManager connections;
  private final DsnDispatcher dsnDispatcher;

  QueueScheduler(
      QueueContext queueContext,
      QueueDestinations destinations,
      QueueConnectionManager connections,
      DsnDispatcher dsnDispatcher) {
    this.queueContext = queueContext;
    this.destinations = destinations;
    this.connections = connections;
    this.dsnDispatcher = dsnDispatcher;
  }

  void dispatch() {
    long now = queueContext.millis();
    long next = Long.MAX_VALUE;
    List<String> served = new ArrayList<>();
    Collection<DestinationState> all = destinations.all();
    int deferralBudget = remainingDeferralBudget(all);
    for (DestinationState destination : all) {
      destination.forgetTimesAfter(horizon(destination, now).toEpochMilli(), now);
      destination.markDeferred(now);
      if (destination.failure.isEmpty() && destination.isOpen(now)) {
        load(destination, now);
      } else if (destination.failure.isPresent() && deferralBudget > 0 && load(destination, now)) {
        deferralBudget -= DestinationState.PAGE_SIZE;
        served.add(destination.name);
      }
      if (destination.isOpen(now)) {
        connections.serveIdle(destination);
        if (connections.connect(destination)) {
          served.add(destination.name);
        }
      }
      long wakeAtMillis = nextWakeMillis(destination, now);
      next =
          Math.min(
              next,
              destination.isTlsAtFault
                  ? wakeAtMillis
                  : Math.max(wakeAtMillis, destination.restsUntilMillis));
    }
    // Destinations that got a connection, or had a page deferred, come last next time.
    destinations.served(served);
    if (next < Long.MAX_VALUE) {
      queueContext
          .timers()
          .startSingleTimer(
              Signal.PUMP,
              Signal.PUMP,
              Duration.ofMillis(
                  Math.min(MAX_SLEEP.toMillis(), Math.max(MIN_SLEEP.toMillis(), next - now))));
    }
  }

  private Instant horizon(DestinationState destination, long now) {
    return queueContext.progress().horizon(destination.name, Instant.ofEpochMilli(now));
  }

  private int remainingDeferralBudget(Collection<DestinationState> all) {
    int deferralBudget =
        MAX_PENDING_DEFERRALS - connections.pendingDeferrals() - dsnDispatcher.inFlight();
    for (DestinationState destination : all) {
      deferralBudget -=
          destination.isLoading && destination.failure.isPresent() ? DestinationState.PAGE_SIZE : 0;
    }
    return deferralBudget;
  }

  /** The next time that a destination needs attention, unless an event comes first. */
  private static long nextWakeMillis(DestinationState destination, long now) {
    long rateMillis = destination.rate.waitMillis(now);
    if (!destination.ready.isEmpty() && (destination.connections.isEmpty() || rateMillis > 0)) {
      return now + Math.max(MIN_SLEEP.toMillis(), rateMillis);
    }
    return Math.min(destination.nextDueMillis, destination.probeAtMillis);
  }

  /** Starts loading due items if needed, and returns whether it did. */
  private boolean load(DestinationState destination, long now) {
    if (destination.isLoading || destination.ready.size() >= DestinationState.PAGE_SIZE) {
      return false;
    }
    boolean isDue =
        destination.loadedTo.isPresent()
            || destination.nextDueMillis <= now
            || (destination.isBack && destination.nextDueMillis != QueueKeys.HELD);
    boolean isProbe =
        !isDue
            && now >= destination.probeAtMillis
            && destination.ready.isEmpty()
            && destination.connections.isEmpty();
    if (!isDue && !isProbe) {
      return false;
    }
    destination.isLoading = true;
    if (now >= destination.probeAtMillis) {
      destination.probeAtMillis = Long.MAX_VALUE;
    }
    // Loading one item as a probe says nothing about when the others are due.
    if (destination.loadedTo.isEmpty() && !isProbe) {
      destination.nextDueMillis = Long.MAX_VALUE;
    }
    QueueReader.DueQuery query =
        new QueueReader.DueQuery(
            destination.name,
            Instant.ofEpochMilli(now),
            horizon(destination, now),
            destination.loadedTo,
            Set.copyOf(destination.busy),
            destination.isBack || isProbe,
            isProbe ? 1 : DestinationState.PAGE_SIZE);
    queueContext
        .context()
        .pipeToSelf(
            queueContext.read(reader -> reader.due(query)),
            (due, failure) ->
                failure == null
                    ? new DueItemsLoaded(
                        destination.name,
                        due.items(),
                        due.nextDueMillis(),
                        isProbe ? Optional.empty() : due.last(),
                        false)
                    : new DueItemsLoaded(destination.name, List.of(), now, Optional.empty(), true));
    return true;
  }

  void onLoaded(DueItemsLoaded loaded) {
    DestinationState destination = destinations.get(loaded.destination());
    destination.isLoading = false;
    destination.loadedTo = loaded.last();
    if (destination.isStale) {
      destination.isStale = false;
      destination.loadedTo = Optional.empty();
      destination.nextDueMillis = 0;
      destinations.scheduleDispatch();
      return;
    }
    destination.nextDueMillis = Math.min(destination.nextDueMillis, loaded.nextDueMillis());
    if (loaded.isFailed()) {
      destination.restsUntilMillis =
          Math.max(destination.restsUntilMillis, queueContext.millis() + 1000);
    } else if (loaded.last().isEmpty()) {
      // The scan has covered all items that are due or waiting for the destination.
      destination.isBack = false;
    }
    for (QueueItem item : loaded.items()) {
      if (!destination.busy.add(item.id())) {
        continue;
      }
      if (item.hasReportsDue()) {
        dsnDispatcher.send(item);
      } else if (destination.isFailing(item)) {
        connections.defer(item, destination.failure.orElseThrow(), true);
      } else {
        destination.ready.add(item);
      }
    }
    destination.markDeferred(queueContext.millis());
    connections.serveIdle(destination);
    destinations.scheduleDispatch();
  }
}
