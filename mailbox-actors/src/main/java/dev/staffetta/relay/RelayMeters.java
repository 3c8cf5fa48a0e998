package dev.staffetta.relay;

import dev.staffetta.relay.route.RouteName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A node's metrics for outbound mail; {@code docs/monitoring.md} explains each. Thread-safe: all
 * are counters that are looked up once and kept.
 */
final class RelayMeters {
  private static final String RECIPIENTS = "staffetta.relay.recipients";
  private static final String CONNECT = "staffetta.relay.connect";
  private static final String TRANSACTION = "staffetta.relay.transaction";

  /** From a write on a quick disk to the longest that a write may take. */
  private static final Duration[] WRITE_LATENCY_BUCKETS =
      millis(1, 2, 5, 10, 20, 50, 100, 250, 500, 1000, 2500, 10_000);

  /** From a nearby server's latency to the timeouts of RFC 5321 4.5.3.2. */
  private static final Duration[] REMOTE_LATENCY_BUCKETS =
      millis(10, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000, 300_000);

  private final Counter delivered;
  private final Counter deferred;
  private final Map<BounceReason, Counter> bounced = new EnumMap<>(BounceReason.class);
  private final Map<DsnRequest.Kind, Counter> reports = new EnumMap<>(DsnRequest.Kind.class);
  private final Counter accepted;
  private final Counter reportsFailed;
  private final Timer connected;
  private final Timer notConnected;
  private final Timer answered;
  private final Timer lost;
  private final Timer window;
  private final TopDestinationMetrics destinations;

  /**
   * @param busiest destinations that are counted by name
   */
  RelayMeters(MeterRegistry registry, int busiest) {
    String recipients = "Delivery attempts per recipient, by result";
    this.delivered = counter(registry, RECIPIENTS, recipients, "result", "delivered");
    this.deferred = counter(registry, RECIPIENTS, recipients, "result", "deferred");
    for (BounceReason reason : BounceReason.values()) {
      bounced.put(
          reason,
          counter(
              registry,
              "staffetta.relay.bounces",
              "Bounced recipients, by reason",
              "reason",
              reason.label()));
    }
    for (DsnRequest.Kind kind : DsnRequest.Kind.values()) {
      reports.put(
          kind,
          counter(
              registry,
              "staffetta.relay.reports",
              "Delivery status notifications sent, by kind",
              "kind",
              kind.name().toLowerCase(Locale.ROOT)));
    }
    this.reportsFailed =
        Counter.builder("staffetta.relay.reports.failed")
            .description("Failed attempts to send a delivery status notification")
            .register(registry);
    this.accepted =
        Counter.builder("staffetta.relay.accepted")
            .description("Messages added to the outbound queue, once per destination")
            .register(registry);
    String connect = "Time from route lookup until a connection is ready or has failed";
    this.connected = timer(registry, CONNECT, connect, "opened", REMOTE_LATENCY_BUCKETS);
    this.notConnected = timer(registry, CONNECT, connect, "failed", REMOTE_LATENCY_BUCKETS);
    String transaction = "Duration of one outbound SMTP transaction";
    this.answered = timer(registry, TRANSACTION, transaction, "answered", REMOTE_LATENCY_BUCKETS);
    this.lost = timer(registry, TRANSACTION, transaction, "lost", REMOTE_LATENCY_BUCKETS);
    this.window =
        Timer.builder("staffetta.relay.duplicate.window")
            .description("Time from a destination's 250 reply until it is persisted (RFC 1047)")
            .serviceLevelObjectives(WRITE_LATENCY_BUCKETS)
            .register(registry);
    this.destinations = new TopDestinationMetrics(registry, busiest);
  }

  private static Counter counter(
      MeterRegistry registry, String name, String description, String tag, String value) {
    return Counter.builder(name).description(description).tag(tag, value).register(registry);
  }

  private static Timer timer(
      MeterRegistry registry, String name, String description, String result, Duration[] buckets) {
    return Timer.builder(name)
        .description(description)
        .tag("result", result)
        .serviceLevelObjectives(buckets)
        .register(registry);
  }

  private static Duration[] millis(long... values) {
    return java.util.Arrays.stream(values).mapToObj(Duration::ofMillis).toArray(Duration[]::new);
  }

  /** Of the connections of a node. */
  static void connections(MeterRegistry registry, OutboundConnectionLimiter limits) {
    for (OutboundConnectionLimiter.DestinationHealth standing :
        OutboundConnectionLimiter.DestinationHealth.values()) {
      Gauge.builder("staffetta.relay.connections", limits, all -> all.open(standing))
          .description("Outbound connections, open or being opened")
          .tag("destination", standing.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    Gauge.builder(
            "staffetta.relay.connections.max", limits, OutboundConnectionLimiter::maxConnections)
        .description("Maximum number of outbound connections")
        .register(registry);
  }

  TopDestinationMetrics destinations() {
    return destinations;
  }

  /** A message is in a queue. */
  void accepted() {
    accepted.increment();
  }

  /** What was {@code before} is {@code after}, durably. */
  void changed(QueueItem before, QueueItem after, DestinationState to) {
    List<RecipientState> was = before.recipients();
    List<RecipientState> is = after.recipients();
    for (int i = 0; i < was.size(); i++) {
      if (was.get(i).isWaiting()) {
        changed(was.get(i), is.get(i), to);
      }
    }
  }

  private void changed(RecipientState was, RecipientState is, DestinationState to) {
    switch (is.stage()) {
      case DELIVERED -> {
        delivered.increment();
        tally(to).delivered();
      }
      case FAILED -> {
        bounced.get(BounceReason.of(is)).increment();
        tally(to).bounced();
      }
      case WAITING -> {
        // Otherwise it was held, released, or is to be tried at once.
        if (!is.lastAttempt().equals(was.lastAttempt())) {
          deferred.increment();
          tally(to).deferred();
        }
      }
    }
  }

  /** It is found anew when it is stale only. */
  private DestinationStats tally(DestinationState to) {
    Optional<DestinationStats> kept = to.tally.filter(tally -> !tally.isStale());
    if (kept.isPresent()) {
      return kept.get();
    }
    DestinationStats found = destinations.of(RouteName.parse(to.name).destination());
    to.tally = Optional.of(found);
    return found;
  }

  /** A report was sent. */
  void reported(DsnRequest.Kind kind) {
    reports.get(kind).increment();
  }

  /** Reports on a message were not, or not all. */
  void notReported() {
    reportsFailed.increment();
  }

  /** A connection takes mail, or did not come about. */
  void connected(boolean isOpen, Duration after) {
    (isOpen ? connected : notConnected).record(after);
  }

  /** A message was sent over a connection, or this was lost. */
  void sent(boolean isAnswered, Duration after) {
    (isAnswered ? answered : lost).record(after);
  }

  /** What was answered is durable. */
  void recorded(DeliveryAttempt attempt) {
    if (attempt.hasDelivered()) {
      window.record(Duration.ofNanos(System.nanoTime() - attempt.readAtNanos()));
    }
  }
}
