package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.DestinationSize;
import dev.staffetta.relay.RelayQueueCommand.Sizes;
import dev.staffetta.store.Store;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gauges for the mail in the queues whose partitions this node leads; all nodes together cover all
 * queued mail. The values are read from the store periodically, off the dispatcher threads, and
 * less often the longer a read takes. A scrape reads nothing.
 */
final class QueueGauges {
  private static final Logger log = LoggerFactory.getLogger(QueueGauges.class);
  private static final Duration MIN_REFRESH_INTERVAL = Duration.ofSeconds(5);

  /** So many times as long as the reading took is the pause after it. */
  private static final int INTERVAL_TO_READ_TIME_RATIO = 20;

  private final ActorSystem<?> system;
  private final Store store;
  private final Clock clock;
  private final int busiest;
  private final MultiGauge messagesByDestination;
  private final MultiGauge agesByDestination;

  /** By partition; replaced as a whole. */
  private volatile Map<Integer, Sizes> sizes = Map.of();

  private QueueGauges(
      ActorSystem<?> system, Store store, Clock clock, MeterRegistry registry, int busiest) {
    this.system = system;
    this.store = store;
    this.clock = clock;
    this.busiest = busiest;
    gauge(registry, "messages", "Queued outbound messages", DestinationSize::waiting);
    gauge(registry, "recipients", "Queued outbound recipients", DestinationSize::recipients);
    gauge(
        registry, "held", "Queued messages put on hold by an administrator", DestinationSize::held);
    Gauge.builder("staffetta.relay.queue.destinations", this, QueueGauges::destinations)
        .description("Destinations with queued mail")
        .register(registry);
    Gauge.builder("staffetta.relay.queue.oldest", this, all -> all.age(all.all()))
        .description("Age of the oldest queued message; 0 if the queue is empty")
        .baseUnit("seconds")
        .register(registry);
    this.messagesByDestination =
        MultiGauge.builder("staffetta.relay.queue.destination.messages")
            .description("Queued messages per destination, for the largest queues")
            .register(registry);
    this.agesByDestination =
        MultiGauge.builder("staffetta.relay.queue.destination.oldest")
            .description("Age of the oldest queued message per destination, for the largest queues")
            .baseUnit("seconds")
            .register(registry);
  }

  /**
   * Reads for as long as the actor system runs.
   *
   * @param busiest destinations that are told by name
   */
  static void start(
      ActorSystem<?> system, Store store, Clock clock, MeterRegistry registry, int busiest) {
    new QueueGauges(system, store, clock, registry, busiest).read();
  }

  private void gauge(
      MeterRegistry registry,
      String name,
      String description,
      ToLongFunction<DestinationSize> value) {
    Gauge.builder(
            "staffetta.relay.queue." + name, this, all -> all.all().stream().mapToLong(value).sum())
        .description(description)
        .register(registry);
  }

  private List<DestinationSize> all() {
    return sizes.values().stream().map(Sizes::all).toList();
  }

  private long destinations() {
    return sizes.values().stream().mapToLong(Sizes::destinations).sum();
  }

  private double age(List<DestinationSize> all) {
    long now = clock.millis();
    return all.stream()
            .filter(size -> size.waiting() > 0)
            .mapToLong(size -> Math.max(0, now - size.oldestMillis()))
            .max()
            .orElse(0)
        / 1000.0;
  }

  private void read() {
    long begin = System.nanoTime();
    Map<Integer, Sizes> found = new HashMap<>();
    CompletionStage<Void> reading = CompletableFuture.completedStage(null);
    // One after the other: it takes no more than one of the store's readers from the sessions.
    for (int i = 0; i < store.partitions(); i++) {
      int partition = i;
      if (store.leads(partition)) {
        reading =
            reading
                .thenCompose(done -> store.read(partition, r -> new QueueReader(r).sizes(busiest)))
                .handle(
                    (read, failure) -> {
                      if (failure == null) {
                        found.put(partition, read);
                      } else {
                        log.debug("cannot read the queue size of {} now", partition, failure);
                      }
                      return null;
                    });
      }
    }
    var unused =
        reading.whenComplete(
            (done, failure) -> {
              show(found);
              Duration took = Duration.ofNanos(System.nanoTime() - begin);
              Duration pause = took.multipliedBy(INTERVAL_TO_READ_TIME_RATIO);
              system
                  .scheduler()
                  .scheduleOnce(
                      pause.compareTo(MIN_REFRESH_INTERVAL) < 0 ? MIN_REFRESH_INTERVAL : pause,
                      this::read,
                      system.executionContext());
            });
  }

  private void show(Map<Integer, Sizes> found) {
    sizes = Map.copyOf(found);
    // After a split, a destination's mail may wait in several queues.
    List<List<DestinationSize>> named =
        found.values().stream()
            .flatMap(of -> of.sizes().stream())
            .collect(Collectors.groupingBy(DestinationSize::destination))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(QueueGauges::waiting).reversed())
            .limit(busiest)
            .toList();
    messagesByDestination.register(
        named.stream().map(parts -> MultiGauge.Row.of(tags(parts), waiting(parts))).toList(), true);
    agesByDestination.register(
        named.stream().map(parts -> MultiGauge.Row.of(tags(parts), () -> age(parts))).toList(),
        true);
  }

  private static long waiting(List<DestinationSize> parts) {
    return parts.stream().mapToLong(DestinationSize::waiting).sum();
  }

  private static Tags tags(List<DestinationSize> parts) {
    return Tags.of("destination", parts.get(0).destination());
  }
}
