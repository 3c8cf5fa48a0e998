package dev.staffetta.cluster;

import com.google.common.collect.Comparators;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;

/**
 * A deadline for heartbeats, combined with three more sources of evidence. Pekko's accrual detector
 * would learn a longer deadline from the rare heartbeats of {@link ClusterTicker}.
 *
 * <p>A node whose host reports that its process is gone is unreachable from then on. Otherwise a
 * downed member would stay in the cluster until the missing heartbeats had been noticed too.
 *
 * <p>A node whose store still talks to this node's store counts as reachable for a while, even
 * without heartbeats. Heartbeats arrive late under overload, and marking the node down would move
 * its load to the others. This does not apply to a member that is already down: its store goes on.
 *
 * <p>A node whose store cannot be reached is unreachable despite its heartbeats. The store uses
 * another port, and without it this node cannot write to the partitions that the other leads. A
 * stalled node's store cannot be reached either, so this too must outlast the acceptable pause.
 *
 * <p>Pekko creates one instance per monitored node, by the name of this class in the configuration.
 */
public final class WitnessedFailureDetector implements FailureDetector, FailureDetectorWithAddress {
  /** The setting, among the detector's, with the interval of heartbeats at their full rate. */
  static final String ACTIVE_INTERVAL = "active-heartbeat-interval";

  /** The setting with the interval of an idle partition's Raft heartbeats. */
  static final String STORE_INTERVAL = "store-heartbeat-interval";

  /** Added to the acceptable pause, for the jitter of timers and the network. */
  static final Duration MARGIN = Duration.ofMillis(500);

  /**
   * Other signs of life replace heartbeats for at most this many acceptable pauses, since the
   * node's actors may be hung.
   */
  private static final int MAX_TOLERATED_PAUSES = 5;

  /** For this many acceptable pauses, a new member's store address may not be known yet. */
  private static final int NEW_MEMBER_PAUSES = 5;

  /** The Pekko addresses whose process has exited; shared by all nodes in this process. */
  private static final Set<String> GONE_ADDRESSES = ConcurrentHashMap.newKeySet();

  /** Keyed by the event stream of the monitoring actor system. */
  private static final Map<EventStream, StoreEvidence> STORE_EVIDENCE = new ConcurrentHashMap<>();

  /** What the store knows of the node at an address, as Pekko writes it. */
  record StoreEvidence(
      BiPredicate<String, Duration> isHeardWithin, BiPredicate<String, Duration> isUnreachableFor) {
    static final StoreEvidence NONE =
        new StoreEvidence((address, time) -> false, (address, time) -> false);
  }

  private final EventStream events;
  private final Duration acceptablePause;
  private final Duration maxSilence;
  private final long deadlineNanos;
  private final long toleranceNanos;
  private final long newUntilNanos;

  private volatile String monitoredAddress = "";
  private volatile OptionalLong lastHeartbeatNanos = OptionalLong.empty();

  /**
   * When heartbeats were first found missing, by {@link System#nanoTime}; valid while {@code
   * isMissing} is set.
   */
  private volatile long missingSinceNanos;

  private volatile boolean isMissing;

  /** Called by Pekko. */
  public WitnessedFailureDetector(Config config, EventStream events) {
    Duration pause = config.getDuration("acceptable-heartbeat-pause");
    this.events = events;
    this.acceptablePause = pause;
    // The last contact may be an interval old when a pause begins. ClusterTicker fills longer gaps.
    Duration storeInterval =
        Comparators.min(config.getDuration(STORE_INTERVAL), pause.dividedBy(2));
    this.maxSilence = pause.plus(MARGIN).plus(storeInterval);
    this.deadlineNanos = pause.plus(MARGIN).plus(config.getDuration(ACTIVE_INTERVAL)).toNanos();
    this.newUntilNanos = System.nanoTime() + NEW_MEMBER_PAUSES * pause.toNanos();
    this.toleranceNanos = MAX_TOLERATED_PAUSES * pause.toNanos();
  }

  /** Records that the process at an address has exited. */
  static void markGone(Address monitoredAddress) {
    GONE_ADDRESSES.add(monitoredAddress.toString());
  }

  /** Gives the store's evidence to a system's detectors, until the system ends. */
  static void register(ActorSystem<?> system, StoreEvidence evidence) {
    EventStream events = Adapter.toClassic(system).eventStream();
    STORE_EVIDENCE.put(events, evidence);
    system.getWhenTerminated().thenRun(() -> STORE_EVIDENCE.remove(events));
  }

  static StoreEvidence evidenceOf(ActorSystem<?> system) {
    return STORE_EVIDENCE.getOrDefault(system.classicSystem().eventStream(), StoreEvidence.NONE);
  }

  /** Starts monitoring a node. Any earlier exit at this address concerned a previous process. */
  @Override
  public void setAddress(String watched) {
    GONE_ADDRESSES.remove(watched);
    monitoredAddress = watched;
  }

  @Override
  public void heartbeat() {
    lastHeartbeatNanos = OptionalLong.of(System.nanoTime());
  }

  @Override
  public boolean isMonitoring() {
    return lastHeartbeatNanos.isPresent();
  }

  @Override
  public boolean isAvailable() {
    StoreEvidence store = STORE_EVIDENCE.getOrDefault(events, StoreEvidence.NONE);
    if (GONE_ADDRESSES.contains(monitoredAddress)
        || (System.nanoTime() - newUntilNanos > 0
            && store.isUnreachableFor().test(monitoredAddress, acceptablePause))) {
      return false;
    }
    if (!isHeartbeatOverdue()) {
      isMissing = false;
      return true;
    }
    if (!isMissing) {
      missingSinceNanos = System.nanoTime();
      isMissing = true;
    }
    return System.nanoTime() - missingSinceNanos < toleranceNanos
        && store.isHeardWithin().test(monitoredAddress, maxSilence);
  }

  private boolean isHeartbeatOverdue() {
    long now = System.nanoTime();
    return now - lastHeartbeatNanos.orElse(now) > deadlineNanos;
  }
}
