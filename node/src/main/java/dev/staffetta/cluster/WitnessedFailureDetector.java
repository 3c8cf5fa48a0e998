package dev.staffetta.cluster;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's failure detector, extended with two more sources of evidence.
 *
 * <p>A node whose host reports that its process is gone is unreachable from then on. Otherwise a
 * downed member would stay in the cluster until the missing heartbeats had been noticed too.
 *
 * <p>A node whose store still talks to this node's store counts as reachable for a while, even
 * without heartbeats. Heartbeats arrive late under overload, and marking the node down would move
 * its load to the others. This does not apply to a member that is already down: its store goes on.
 *
 * <p>Pekko creates one instance per monitored node, by the name of this class in the configuration.
 */
public final class WitnessedFailureDetector extends PhiAccrualFailureDetector {
  /**
   * Other signs of life replace heartbeats for at most this many acceptable pauses, since the
   * node's actors may be hung.
   */
  private static final int MAX_TOLERATED_PAUSES = 5;

  /**
   * The Pekko addresses whose process has exited. Shared by all nodes in this process, since it is
   * true for all.
   */
  private static final Set<String> GONE_ADDRESSES = ConcurrentHashMap.newKeySet();

  /**
   * Each actor system's check of whether the node at an address is alive, keyed by the system's
   * event stream.
   */
  private static final Map<EventStream, Predicate<String>> LIVENESS_CHECKS =
      new ConcurrentHashMap<>();

  private final EventStream events;
  private final long toleranceNanos;
  private volatile String monitoredAddress = "";

  /**
   * When heartbeats were first found missing, by {@link System#nanoTime}; valid while {@code
   * isMissing} is set.
   */
  private volatile long missingSinceNanos;

  private volatile boolean isMissing;

  /**
   * Called by Pekko. The superclass does not get the event stream: it would warn of every late
   * heartbeat, which does not matter until a node is unreachable.
   */
  public WitnessedFailureDetector(Config config, EventStream events) {
    super(
        config.getDouble("threshold"),
        config.getInt("max-sample-size"),
        duration(config, "min-std-deviation"),
        duration(config, "acceptable-heartbeat-pause"),
        duration(config, "heartbeat-interval"),
        Option.empty(),
        FailureDetector.defaultClock());
    this.events = events;
    this.toleranceNanos =
        MAX_TOLERATED_PAUSES * config.getDuration("acceptable-heartbeat-pause").toNanos();
  }

  private static FiniteDuration duration(Config config, String key) {
    return FiniteDuration.fromNanos(config.getDuration(key).toNanos());
  }

  /** Records that the process at an address has exited. */
  static void markGone(Address monitoredAddress) {
    GONE_ADDRESSES.add(monitoredAddress.toString());
  }

  /**
   * Registers a liveness check for a system's detectors, until the system terminates.
   *
   * @param isAlive whether the node at a Pekko address was heard from recently
   */
  static void registerLivenessCheck(ActorSystem<?> system, Predicate<String> isAlive) {
    EventStream events = Adapter.toClassic(system).eventStream();
    LIVENESS_CHECKS.put(events, isAlive);
    system.getWhenTerminated().thenRun(() -> LIVENESS_CHECKS.remove(events));
  }

  /** Starts monitoring a node. Any earlier exit at this address concerned a previous process. */
  @Override
  public void setAddress(String watched) {
    super.setAddress(watched);
    GONE_ADDRESSES.remove(watched);
    monitoredAddress = watched;
  }

  @Override
  public boolean isAvailable() {
    if (GONE_ADDRESSES.contains(monitoredAddress)) {
      return false;
    }
    if (super.isAvailable()) {
      isMissing = false;
      return true;
    }
    if (!isMissing) {
      missingSinceNanos = System.nanoTime();
      isMissing = true;
    }
    return System.nanoTime() - missingSinceNanos < toleranceNanos
        && LIVENESS_CHECKS.getOrDefault(events, none -> false).test(monitoredAddress);
  }
}
