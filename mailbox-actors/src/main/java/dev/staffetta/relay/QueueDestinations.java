package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.Signal;
import dev.staffetta.relay.route.RouteName;
import dev.staffetta.store.content.SmallContent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All destinations that a queue has mail for or is connected to, in round-robin order. */
final class QueueDestinations {
  private static final long RECENT_BYTES = 1024 * 1024;

  private final QueueContext work;
  private final Map<String, DestinationState> byName = new LinkedHashMap<>();
  private final RecentContentCache recent = new RecentContentCache(RECENT_BYTES);
  private boolean isPumpDue;

  QueueDestinations(QueueContext work) {
    this.work = work;
  }

  DestinationState get(String name) {
    return byName.computeIfAbsent(name, this::fresh);
  }

  private DestinationState fresh(String name) {
    int messagesPerMinute =
        work.means()
            .delivery()
            .settings()
            .of(RouteName.parse(name).destination())
            .messagesPerMinute();
    return new DestinationState(name, new DestinationRateLimiter(messagesPerMinute));
  }

  /** All that are not as good as new. */
  Collection<DestinationState> all() {
    long now = work.millis();
    byName.values().removeIf(to -> to.isEvictable(now));
    return byName.values();
  }

  /** These have had their turn, and come last next time. */
  void served(List<String> names) {
    names.forEach(name -> byName.put(name, byName.remove(name)));
  }

  /**
   * An item has just been accepted. It is ready at once if no other waits for its turn; else it is
   * loaded with them.
   */
  void accepted(QueueItem item, Optional<SmallContent> content) {
    DestinationState to = get(item.mail().routeName());
    if (to.offer(item, work.millis())) {
      content.ifPresent(small -> recent.keep(item, small));
      scheduleDispatch();
    } else {
      due(item);
    }
  }

  /** The content of an item that is about to be sent, if it need not be read. */
  Optional<SmallContent> content(QueueItem item) {
    // Later it may have been lost, and its sender has to hear of that.
    return recent.take(item).filter(content -> item.attempts().isEmpty());
  }

  /** An item that is not loaded waits until its time. */
  void due(QueueItem item) {
    DestinationState to = get(item.mail().routeName());
    to.nextDueMillis = Math.min(to.nextDueMillis, QueueChange.dueMillis(item));
    scheduleDispatch();
  }

  /** Nobody works on an item any more. */
  void release(QueueItem item) {
    get(item.mail().routeName()).busy.remove(item.id());
    if (!item.isFinished()) {
      due(item);
    }
  }

  /** There may be something to do. */
  void scheduleDispatch() {
    if (!isPumpDue) {
      isPumpDue = true;
      work.context().getSelf().tell(Signal.PUMP);
    }
  }

  void dispatchStarted() {
    isPumpDue = false;
  }

  /** The queue ends, and with it its connections. */
  void releaseConnections() {
    byName.values().stream()
        .flatMap(to -> to.connections.values().stream())
        .forEach(c -> work.means().delivery().limits().release(c.standing()));
  }
}
