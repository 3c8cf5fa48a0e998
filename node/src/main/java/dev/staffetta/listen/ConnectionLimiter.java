package dev.staffetta.listen;

import dev.staffetta.config.ListenerService;
import dev.staffetta.wire.RunningSession;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the node's open connections and decides whether another one is allowed.
 *
 * <p>Thread-safe: every method holds the lock only briefly, and calls no outside code while it
 * does.
 */
final class ConnectionLimiter {
  private final int max;
  private final int maxPerAddress;
  private final Map<ListenerService, Integer> byService = new EnumMap<>(ListenerService.class);
  private final Map<AddressRange, Integer> byRange = new HashMap<>();
  private final Set<RunningSession> sessions = new HashSet<>();
  private final CompletableFuture<Void> allEnded = new CompletableFuture<>();
  private boolean isStopping;

  /**
   * None are open yet.
   *
   * @param max in all
   * @param maxPerAddress of one client; loopback is not counted, since who is on this machine has
   *     easier ways to do harm
   */
  ConnectionLimiter(int max, int maxPerAddress) {
    this.max = max;
    this.maxPerAddress = maxPerAddress;
  }

  /** A client's place among the connections. */
  final class Slot {
    private final ListenerService service;
    private final List<AddressRange> ranges;

    private Slot(ListenerService service, List<AddressRange> ranges) {
      this.service = service;
      this.ranges = ranges;
    }

    /** Gives the place to a session, until it ends. */
    void occupy(RunningSession session) {
      boolean isTooLate;
      synchronized (ConnectionLimiter.this) {
        sessions.add(session);
        isTooLate = isStopping;
      }
      if (isTooLate) {
        session.shutdown();
      }
      session.ended().whenComplete((done, never) -> leave(session));
    }

    /** Gives the place back: there will be no session. */
    void release() {
      synchronized (ConnectionLimiter.this) {
        byService.merge(service, -1, Integer::sum);
        ranges.forEach(
            key -> byRange.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1));
      }
    }

    private void leave(RunningSession session) {
      release();
      boolean isLast;
      synchronized (ConnectionLimiter.this) {
        sessions.remove(session);
        isLast = isStopping && sessions.isEmpty();
      }
      if (isLast) {
        allEnded.complete(null);
      }
    }
  }

  /** Whether there will be no more places, however few connections there are. */
  synchronized boolean isStopping() {
    return isStopping;
  }

  /** A place for one more connection; empty: there are too many, or the node stops. */
  synchronized Optional<Slot> admit(ListenerService service, int maxOfService, InetAddress client) {
    List<AddressRange> ranges = client.isLoopbackAddress() ? List.of() : AddressRange.of(client);
    boolean isFull =
        isStopping
            || total() >= max
            || count(service) >= maxOfService
            || ranges.stream()
                .anyMatch(r -> byRange.getOrDefault(r, 0) >= (long) r.share() * maxPerAddress);
    if (isFull) {
      return Optional.empty();
    }
    byService.merge(service, 1, Integer::sum);
    ranges.forEach(key -> byRange.merge(key, 1, Integer::sum));
    return Optional.of(new Slot(service, ranges));
  }

  /** Connections of a service. */
  synchronized int count(ListenerService service) {
    return byService.getOrDefault(service, 0);
  }

  /** Connections of all services. */
  synchronized int total() {
    return byService.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** Sends every session its farewell, and admits none from now on; completes when all are gone. */
  CompletionStage<Void> shutdown() {
    List<RunningSession> open;
    synchronized (this) {
      isStopping = true;
      open = List.copyOf(sessions);
    }
    if (open.isEmpty()) {
      allEnded.complete(null);
    }
    open.forEach(RunningSession::shutdown);
    return allEnded;
  }

  /** Resets what is still open. */
  void abort() {
    List<RunningSession> open;
    synchronized (this) {
      open = List.copyOf(sessions);
    }
    open.forEach(RunningSession::abort);
  }
}
