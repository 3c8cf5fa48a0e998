package dev.staffetta.relay;

import dev.staffetta.relay.DestinationStats.Counters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counters for the destinations that receive the most mail; all others share one set. Thread-safe.
 *
 * <p>Senders decide how many destinations there are, so not every destination can have a time
 * series. A destination that becomes busy is counted separately from then on and no longer with the
 * others, so no counter ever decreases. One that is no longer busy loses its series.
 */
final class TopDestinationMetrics {
  /** The label of those that have none of their own; no domain has parentheses. */
  static final String OTHERS = "(other)";

  /** So many are looked at; what is beyond them in a few minutes is hardly busy. */
  private static final int MAX_TRACKED = 10_000;

  /** A review a minute: half is forgotten after seven. */
  private static final double DECAY_FACTOR = 0.9;

  /** So much busier a destination is than the one whose place it takes, lest they take turns. */
  private static final double REPLACEMENT_RATIO = 2;

  /** One attempt is forgotten after three quarters of an hour. */
  private static final double FORGOTTEN_BELOW = 0.01;

  private final MeterRegistry registry;
  private final int most;
  private final Map<String, DestinationStats> tallies = new ConcurrentHashMap<>();

  /** Those with counters of their own; guarded by this. */
  private final Set<DestinationStats> shown = new HashSet<>();

  private final DestinationStats others;

  /**
   * None is known yet.
   *
   * @param most destinations with counters of their own
   */
  TopDestinationMetrics(MeterRegistry registry, int most) {
    this.registry = registry;
    this.most = most;
    this.others = new DestinationStats(OTHERS, Counters.of(registry, OTHERS)).markStale();
  }

  /** What counts a destination, to be kept until it is stale. */
  DestinationStats of(String destination) {
    DestinationStats known = tallies.get(destination);
    if (known != null) {
      return known;
    }
    return tallies.size() < MAX_TRACKED ? fresh(destination) : others;
  }

  private synchronized DestinationStats fresh(String destination) {
    DestinationStats tally =
        tallies.computeIfAbsent(destination, name -> new DestinationStats(name, others.counters()));
    if (shown.size() < most) {
      show(tally);
    }
    return tally;
  }

  private void show(DestinationStats tally) {
    if (shown.add(tally)) {
      tally.countBy(Counters.of(registry, tally.destination));
    }
  }

  /** An increment that is under way is lost with its counter. */
  private void hide(DestinationStats tally) {
    shown.remove(tally);
    Counters own = tally.counters();
    tally.countBy(others.counters());
    own.remove(registry);
  }

  /** Once a minute: gives the busiest their own counters, and forgets who is silent. */
  synchronized void review() {
    tallies.values().forEach(tally -> tally.decay(DECAY_FACTOR));
    Comparator<DestinationStats> byScore = Comparator.comparingDouble(DestinationStats::score);
    Deque<DestinationStats> idlest = new ArrayDeque<>(shown.stream().sorted(byScore).toList());
    List<DestinationStats> busiest =
        tallies.values().stream()
            .filter(tally -> !shown.contains(tally))
            .sorted(byScore.reversed())
            .limit(most)
            .toList();
    for (DestinationStats busy : busiest) {
      if (idlest.isEmpty() || busy.score() <= idlest.peek().score() * REPLACEMENT_RATIO) {
        break;
      }
      hide(idlest.remove());
      show(busy);
    }
    for (Iterator<DestinationStats> all = tallies.values().iterator(); all.hasNext(); ) {
      DestinationStats tally = all.next();
      if (tally.score() < FORGOTTEN_BELOW && !shown.contains(tally)) {
        all.remove();
        tally.markStale();
      }
    }
  }
}
