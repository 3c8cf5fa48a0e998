package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.relay.OutboundConnectionLimiter.DestinationHealth;
import dev.staffetta.relay.RelayQueueCommand.ConnectFailed;
import dev.staffetta.relay.route.TlsRequirement;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A queue's in-memory state for one destination; only items that are due are loaded. Modified only
 * by its {@link RelayQueue}, on that actor's thread.
 */
final class DestinationState {
  /** The number of items loaded at a time, and the approximate maximum that are ready. */
  static final int PAGE_SIZE = 50;

  final String name;

  /** Items that are loaded but not yet assigned to a connection. */
  final Deque<QueueItem> ready = new ArrayDeque<>();

  /** Items that are loaded or in progress, and must not be loaded again. */
  final Set<ContentId> busy = new HashSet<>();

  /** The item that each connection is sending. */
  final Map<ActorRef<DeliveryConnection.Command>, QueueItem> sending = new HashMap<>();

  /** All connections to this destination, with their bookkeeping. */
  final Map<ActorRef<DeliveryConnection.Command>, Connection> connections = new HashMap<>();

  /** Connections that are waiting for a message. */
  final Set<ActorRef<DeliveryConnection.Command>> idle = new LinkedHashSet<>();

  /** Limits the messages per minute to this destination. */
  final DestinationRateLimiter rate;

  /** Counts this destination's delivery outcomes; empty until the first. */
  Optional<DestinationStats> tally = Optional.empty();

  /** When the earliest unloaded item is due, in milliseconds since 1970. */
  long nextDueMillis = Long.MAX_VALUE;

  /** The last key read by the scan in progress; empty if no scan is in progress. */
  Optional<byte[]> loadedTo = Optional.empty();

  /** The end of the backoff, before which no connection is opened. */
  long restsUntilMillis;

  /** When to probe whether the destination has recovered, using any waiting item, due or not. */
  long probeAtMillis = Long.MAX_VALUE;

  /** The number of consecutive connections that failed or were lost. */
  int failures;

  boolean hasWorked;
  boolean isLoading;

  /** Whether the items being loaded may have changed in the meantime. */
  boolean isStale;

  /**
   * Whether the destination has recovered, so that its waiting items are loaded regardless of when
   * they are due.
   */
  boolean isBack;

  /** The connection failure with which all due items are being deferred. */
  Optional<ConnectFailed> failure = Optional.empty();

  /**
   * Whether the failure was caused by the destination's own TLS policy. Mail that waives that
   * policy is still sent; all other mail is deferred during the backoff.
   */
  boolean isTlsAtFault;

  DestinationState(String name, DestinationRateLimiter rate) {
    this.name = name;
    this.rate = rate;
  }

  /**
   * The bookkeeping for one connection.
   *
   * @param standing the health class under which it holds one of the node's connection slots
   * @param putOffBy the servers that have deferred the item it is sending or is opened for
   */
  record Connection(DestinationHealth standing, TlsRequirement demand, List<String> putOffBy) {
    Connection sending(QueueItem item) {
      return new Connection(standing, demand, item.putOffBy());
    }
  }

  /**
   * The servers that deferred the ready item at a position, which a new connection will be opened
   * for.
   */
  List<String> deferringServers(int position) {
    return ready.stream().skip(position).findFirst().map(QueueItem::putOffBy).orElse(List.of());
  }

  /**
   * Makes a newly accepted item ready if it is next in line. Never while items are being loaded: it
   * could be among them, and be sent twice.
   */
  boolean offer(QueueItem item, long nowMillis) {
    boolean isNext =
        failure.isEmpty()
            && nowMillis >= restsUntilMillis
            && !isLoading
            && loadedTo.isEmpty()
            && nextDueMillis > nowMillis
            && ready.size() < PAGE_SIZE
            && busy.add(item.id());
    if (isNext) {
      ready.add(item);
    }
    return isNext;
  }

  /** Records a failed or lost connection; concurrent failures count as one. */
  void failed(long nowMillis, QueueItemTransitions transitions) {
    if (nowMillis >= restsUntilMillis) {
      failures++;
      restsUntilMillis = nowMillis + transitions.destinationBackoff(name, failures).toMillis();
      probeAtMillis = restsUntilMillis;
    }
    isBack = false;
    isTlsAtFault = false;
  }

  /** Records a failure to connect for mail that has no TLS requirement of its own. */
  void failed(ConnectFailed connectFailure, long nowMillis, QueueItemTransitions transitions) {
    if (connectFailure.reply().isTemporary()) {
      failed(nowMillis, transitions);
    }
    failure = Optional.of(connectFailure);
    isTlsAtFault =
        connectFailure.demand() == TlsRequirement.AS_PUBLISHED
            && connectFailure.reply().status().startsWith("4.7.");
    loadedTo = Optional.empty();
    // Rescan, so that all due items are deferred or bounced page by page.
    nextDueMillis = Math.min(nextDueMillis, nowMillis);
  }

  /**
   * Resets the destination to unknown health so that it is tried at once; its waiting items follow
   * if it has recovered.
   */
  void forgetFailures() {
    failures = 0;
    hasWorked = false;
    restsUntilMillis = 0;
    loadedTo = Optional.empty();
    failure = Optional.empty();
  }

  /** Ends the waits that were set while the clock was ahead; see {@link RetrySchedule#horizon}. */
  void forgetTimesAfter(long horizonMillis, long nowMillis) {
    LongUnaryOperator reset =
        time -> time > horizonMillis && time != Long.MAX_VALUE ? nowMillis : time;
    nextDueMillis = reset.applyAsLong(nextDueMillis);
    restsUntilMillis = reset.applyAsLong(restsUntilMillis);
    probeAtMillis = reset.applyAsLong(probeAtMillis);
    rate.forgetFuture(nowMillis);
  }

  /** Whether the destination's current failure applies to this item. */
  boolean isFailing(QueueItem item) {
    return failure.isPresent() && !(isTlsAtFault && item.mail().tls() == TlsRequirement.OPTIONAL);
  }

  /**
   * Clears the failure once all due items have been deferred. A TLS failure instead lasts until the
   * backoff ends, and applies to items that become due until then.
   */
  void markDeferred(long nowMillis) {
    boolean isDone = !isLoading && loadedTo.isEmpty() && nextDueMillis > nowMillis;
    if (isTlsAtFault ? nowMillis >= restsUntilMillis : isDone) {
      failure = Optional.empty();
    }
  }

  /** Whether connections may be opened for the ready items. */
  boolean isOpen(long nowMillis) {
    return failure.isPresent() ? isTlsAtFault : nowMillis >= restsUntilMillis;
  }

  /** The strictest TLS requirement among the ready items. */
  TlsRequirement demand() {
    return ready.stream()
        .map(item -> item.mail().tls())
        .max(Comparator.naturalOrder())
        .orElse(TlsRequirement.AS_PUBLISHED);
  }

  /**
   * Records that the destination replied about a message, and returns whether it was not known to
   * be working before.
   */
  boolean markWorking(ActorRef<DeliveryConnection.Command> connection) {
    Connection state = connections.get(connection);
    if (isTlsAtFault && state != null && state.demand() == TlsRequirement.OPTIONAL) {
      // Mail that waives the TLS policy proves nothing about it, and other mail still depends on
      // it.
      return false;
    }
    boolean isRecovery = failures > 0 || !hasWorked;
    hasWorked = true;
    failures = 0;
    restsUntilMillis = 0;
    probeAtMillis = Long.MAX_VALUE;
    isTlsAtFault = false;
    isBack |= isRecovery;
    return isRecovery;
  }

  DestinationHealth health() {
    if (failures > 0) {
      return DestinationHealth.FAILED;
    }
    return hasWorked ? DestinationHealth.WORKS : DestinationHealth.NEW;
  }

  /** Whether any items are known to be waiting for a connection. */
  boolean hasMore(long nowMillis) {
    return !ready.isEmpty() || isLoading || loadedTo.isPresent() || nextDueMillis <= nowMillis;
  }

  /** Whether this state holds nothing that a new one would not. */
  boolean isEvictable(long nowMillis) {
    return ready.isEmpty()
        && busy.isEmpty()
        && connections.isEmpty()
        && !isLoading
        && (failures == 0 || nowMillis >= restsUntilMillis)
        && rate.isFresh(nowMillis)
        && loadedTo.isEmpty()
        && probeAtMillis == Long.MAX_VALUE
        && nextDueMillis == Long.MAX_VALUE;
  }
}
