package dev.staffetta.relay;

import dev.staffetta.config.RelayLimitsSettings;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits a node's connections to other servers, across all its queues. Thread-safe.
 *
 * <p>An unresponsive destination holds a connection for a long time. So destinations whose last
 * attempt failed get at most a quarter of all connections, and together with unknown destinations
 * at most three quarters; the rest is reserved for destinations that work.
 */
final class OutboundConnectionLimiter {
  /** Successes after which one more connection to the same hosts is allowed. */
  private static final int SUCCESSES_TO_GROW = 10;

  /** How long it counts that hosts took less than they might. */
  private static final Duration REDUCED_LIMIT_RETENTION = Duration.ofHours(1);

  /** Hosts without a connection of which something is known; those left longest ago go first. */
  private static final int MAX_IDLE_HOST_GROUPS = 10_000;

  private final RelayLimitsSettings settings;
  private final LongSupplier nanoTime;
  private long lookedAtNanos;
  private final Map<String, HostGroup> hosts = new LinkedHashMap<>();
  private final Map<DestinationHealth, Integer> used = new EnumMap<>(DestinationHealth.class);

  OutboundConnectionLimiter(RelayLimitsSettings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.lookedAtNanos = nanoTime.getAsLong();
  }

  /** What is known of a destination. */
  enum DestinationHealth {
    FAILED,
    NEW,
    WORKS
  }

  /** Hosts that serve the same domains. */
  private static final class HostGroup {
    final int most;
    int used;
    int limit;
    int successes;
    long leftAtNanos;

    /** Has each connection that only waits for mail give its place away. */
    final Set<Runnable> idle = new LinkedHashSet<>();

    HostGroup(int most) {
      this.most = most;
      this.limit = most;
    }
  }

  /** Takes a connection; false: there is none left for such a destination. */
  synchronized boolean tryAcquire(DestinationHealth standing) {
    int failed = used(DestinationHealth.FAILED);
    int unknown = failed + used(DestinationHealth.NEW);
    int all = unknown + used(DestinationHealth.WORKS);
    boolean isFree =
        all < settings.connections()
            && (standing == DestinationHealth.WORKS
                || unknown < Math.max(1, settings.connections() * 3 / 4))
            && (standing != DestinationHealth.FAILED
                || failed < Math.max(1, settings.connections() / 4));
    if (isFree) {
      used.merge(standing, 1, Integer::sum);
    }
    return isFree;
  }

  synchronized void release(DestinationHealth standing) {
    used.merge(standing, -1, Integer::sum);
  }

  /** How many there are now, open or being opened. */
  synchronized int open(DestinationHealth standing) {
    return used(standing);
  }

  /** How many there may be. */
  int maxConnections() {
    return settings.connections();
  }

  private int used(DestinationHealth standing) {
    return used.getOrDefault(standing, 0);
  }

  /**
   * Takes a connection to hosts. If there are too many, one that idles is asked to end: mail for
   * many domains may go to the same hosts, and each domain has connections of its own.
   *
   * @param most of it at a time, when all is well
   */
  synchronized boolean tryAcquireForHosts(String key, int most) {
    forgetIdle();
    HostGroup to = hosts.computeIfAbsent(key, name -> new HostGroup(most));
    if (to.used >= to.limit) {
      to.idle.stream().findFirst().ifPresent(first -> giveWay(to, first));
      return false;
    }
    to.used++;
    return true;
  }

  private static void giveWay(HostGroup hosts, Runnable connection) {
    hosts.idle.remove(connection);
    connection.run();
  }

  /** A connection waits for mail. */
  synchronized void markIdle(String key, Runnable giveWay) {
    HostGroup to = hosts.get(key);
    if (to != null) {
      to.idle.add(giveWay);
    }
  }

  /** It waits no more. */
  synchronized void markBusy(String key, Runnable giveWay) {
    HostGroup to = hosts.get(key);
    if (to != null) {
      to.idle.remove(giveWay);
    }
  }

  synchronized void releaseForHosts(String key) {
    HostGroup to = hosts.get(key);
    if (to != null) {
      to.used--;
      to.leftAtNanos = nanoTime.getAsLong();
      if (to.used == 0) {
        hosts.remove(key);
        if (to.limit < to.most) {
          hosts.put(key, to);
          forgetMost();
        }
      }
    }
  }

  /** Those in use are few, and need not be the last ones. */
  private void forgetMost() {
    Iterator<HostGroup> eldest = hosts.values().iterator();
    while (hosts.size() > MAX_IDLE_HOST_GROUPS + settings.connections()) {
      if (eldest.next().used == 0) {
        eldest.remove();
      }
    }
  }

  /** Whoever sends mail chooses the hosts, and many never answer. */
  private void forgetIdle() {
    long now = nanoTime.getAsLong();
    if (now - lookedAtNanos > REDUCED_LIMIT_RETENTION.toNanos()) {
      lookedAtNanos = now;
      hosts
          .values()
          .removeIf(h -> h.used == 0 && now - h.leftAtNanos > REDUCED_LIMIT_RETENTION.toNanos());
    }
  }

  /** Hosts of which something is known. */
  synchronized int known() {
    return hosts.size();
  }

  /** A message was taken. */
  synchronized void succeeded(String key) {
    HostGroup to = hosts.get(key);
    if (to != null && to.limit < to.most && ++to.successes >= SUCCESSES_TO_GROW) {
      to.limit++;
      to.successes = 0;
    }
  }

  /** They refuse, are too busy, or do not answer. */
  synchronized void failed(String key) {
    HostGroup to = hosts.get(key);
    if (to != null) {
      to.limit = Math.max(1, to.limit / 2);
      to.successes = 0;
    }
  }
}
