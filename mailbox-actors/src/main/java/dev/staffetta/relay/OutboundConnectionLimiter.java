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

  /** How long a reduced connection limit is remembered for an idle host group. */
  private static final Duration REDUCED_LIMIT_RETENTION = Duration.ofHours(1);

  /**
   * The maximum number of tracked host groups without connections; the longest idle are evicted
   * first.
   */
  private static final int MAX_IDLE_HOST_GROUPS = 10_000;

  private final RelayLimitsSettings settings;
  private final LongSupplier nanoTime;
  private long lastEvictionAtNanos;
  private final Map<String, HostGroup> hostGroups = new LinkedHashMap<>();
  private final Map<DestinationHealth, Integer> connectionsByHealth =
      new EnumMap<>(DestinationHealth.class);

  OutboundConnectionLimiter(RelayLimitsSettings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.lastEvictionAtNanos = nanoTime.getAsLong();
  }

  /** Whether a destination has failed, is untried, or is working. */
  enum DestinationHealth {
    FAILED,
    NEW,
    WORKS
  }

  /**
   * The connection counts and the adaptive limit of a group of hosts that serve the same domains.
   */
  private static final class HostGroup {
    final int most;
    int used;
    int limit;
    int successes;
    long leftAtNanos;

    /** Callbacks that make each idle connection give up its slot. */
    final Set<Runnable> idle = new LinkedHashSet<>();

    HostGroup(int most) {
      this.most = most;
      this.limit = most;
    }
  }

  /** Acquires a connection slot; false if none is left for destinations of this health. */
  synchronized boolean tryAcquire(DestinationHealth health) {
    int failed = used(DestinationHealth.FAILED);
    int unknown = failed + used(DestinationHealth.NEW);
    int all = unknown + used(DestinationHealth.WORKS);
    boolean isFree =
        all < settings.connections()
            && (health == DestinationHealth.WORKS
                || unknown < Math.max(1, settings.connections() * 3 / 4))
            && (health != DestinationHealth.FAILED
                || failed < Math.max(1, settings.connections() / 4));
    if (isFree) {
      connectionsByHealth.merge(health, 1, Integer::sum);
    }
    return isFree;
  }

  synchronized void release(DestinationHealth health) {
    connectionsByHealth.merge(health, -1, Integer::sum);
  }

  /** The number of connections that are open or being opened for destinations of this health. */
  synchronized int open(DestinationHealth health) {
    return used(health);
  }

  /** The node's total connection limit. */
  int maxConnections() {
    return settings.connections();
  }

  private int used(DestinationHealth health) {
    return connectionsByHealth.getOrDefault(health, 0);
  }

  /**
   * Acquires a connection slot for a host group. If none is free, an idle connection is asked to
   * close: many domains may share the same hosts, and each has its own connections.
   *
   * @param maxConnections the group's connection limit while it is healthy
   */
  synchronized boolean tryAcquireForHosts(String key, int maxConnections) {
    evictExpiredGroups();
    HostGroup group = hostGroups.computeIfAbsent(key, name -> new HostGroup(maxConnections));
    if (group.used >= group.limit) {
      group.idle.stream().findFirst().ifPresent(first -> askToYield(group, first));
      return false;
    }
    group.used++;
    return true;
  }

  private static void askToYield(HostGroup group, Runnable connection) {
    group.idle.remove(connection);
    connection.run();
  }

  /** Registers an idle connection, with the callback that makes it give up its slot. */
  synchronized void markIdle(String key, Runnable yieldSlot) {
    HostGroup group = hostGroups.get(key);
    if (group != null) {
      group.idle.add(yieldSlot);
    }
  }

  /** Unregisters a connection that is no longer idle. */
  synchronized void markBusy(String key, Runnable yieldSlot) {
    HostGroup group = hostGroups.get(key);
    if (group != null) {
      group.idle.remove(yieldSlot);
    }
  }

  synchronized void releaseForHosts(String key) {
    HostGroup group = hostGroups.get(key);
    if (group != null) {
      group.used--;
      group.leftAtNanos = nanoTime.getAsLong();
      if (group.used == 0) {
        hostGroups.remove(key);
        if (group.limit < group.most) {
          hostGroups.put(key, group);
          evictExcessGroups();
        }
      }
    }
  }

  /** Evicts the oldest idle groups beyond the limit, skipping the few that are in use. */
  private void evictExcessGroups() {
    Iterator<HostGroup> eldest = hostGroups.values().iterator();
    while (hostGroups.size() > MAX_IDLE_HOST_GROUPS + settings.connections()) {
      if (eldest.next().used == 0) {
        eldest.remove();
      }
    }
  }

  /**
   * Periodically evicts long-idle groups, since senders can name any number of hosts and many never
   * answer.
   */
  private void evictExpiredGroups() {
    long now = nanoTime.getAsLong();
    if (now - lastEvictionAtNanos > REDUCED_LIMIT_RETENTION.toNanos()) {
      lastEvictionAtNanos = now;
      hostGroups
          .values()
          .removeIf(h -> h.used == 0 && now - h.leftAtNanos > REDUCED_LIMIT_RETENTION.toNanos());
    }
  }

  /** The number of tracked host groups. */
  synchronized int known() {
    return hostGroups.size();
  }

  /** Records a success, which gradually raises a reduced limit. */
  synchronized void succeeded(String key) {
    HostGroup group = hostGroups.get(key);
    if (group != null && group.limit < group.most && ++group.successes >= SUCCESSES_TO_GROW) {
      group.limit++;
      group.successes = 0;
    }
  }

  /** Halves the limit after the hosts refused, were too busy, or did not answer. */
  synchronized void failed(String key) {
    HostGroup group = hostGroups.get(key);
    if (group != null) {
      group.limit = Math.max(1, group.limit / 2);
      group.successes = 0;
    }
  }
}
