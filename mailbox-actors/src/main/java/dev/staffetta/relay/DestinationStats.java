package dev.staffetta.relay;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.LongAdder;

/**
 * Delivery outcome counts of one destination, for {@link TopDestinationMetrics}. Any thread may
 * count; everything else is done only by its owner, one thread at a time.
 */
final class DestinationStats {
  private static final String NAME = "staffetta.relay.destination.recipients";

  final String destination;

  /** Attempts since the last review. */
  private final LongAdder fresh = new LongAdder();

  private volatile Counters counters;

  /** Whether whoever holds it is to ask for the destination's again. */
  private volatile boolean isStale;

  /** Attempts, those of long ago counting little. */
  private double score;

  DestinationStats(String destination, Counters counters) {
    this.destination = destination;
    this.counters = counters;
  }

  /** The counters of one label. */
  record Counters(Counter delivered, Counter deferred, Counter bounced) {
    static Counters of(MeterRegistry registry, String label) {
      return new Counters(
          counter(registry, label, "delivered"),
          counter(registry, label, "deferred"),
          counter(registry, label, "bounced"));
    }

    private static Counter counter(MeterRegistry registry, String label, String result) {
      return Counter.builder(NAME)
          .description("Delivery attempts per recipient for the busiest destinations, by result")
          .tag("destination", label)
          .tag("result", result)
          .register(registry);
    }

    void remove(MeterRegistry registry) {
      registry.remove(delivered);
      registry.remove(deferred);
      registry.remove(bounced);
    }
  }

  void delivered() {
    fresh.increment();
    counters.delivered().increment();
  }

  void deferred() {
    fresh.increment();
    counters.deferred().increment();
  }

  void bounced() {
    fresh.increment();
    counters.bounced().increment();
  }

  boolean isStale() {
    return isStale;
  }

  /** Nobody gets it any more, or it is for all that have none of their own. */
  DestinationStats markStale() {
    isStale = true;
    return this;
  }

  double score() {
    return score;
  }

  /** What came since the last time counts as a whole, what was before a little less. */
  void decay(double kept) {
    score = score * kept + fresh.sumThenReset();
  }

  Counters counters() {
    return counters;
  }

  /** Counts there from now on. */
  void countBy(Counters others) {
    counters = others;
  }
}
