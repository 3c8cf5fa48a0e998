package dev.staffetta.load.provider;

import com.google.common.collect.Comparators;
import dev.staffetta.load.Latencies;
import dev.staffetta.load.provider.OpenLoop.Outcome;
import dev.staffetta.load.provider.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a server did at one rate.
 *
 * @param rate requests per second
 * @param queueDelay how long after the last reply all accepted mail was delivered and replicated,
 *     or relayed
 * @param memoryBytes PSS at the end
 */
record Step(
    double rate, List<Outcome> outcomes, Duration queueDelay, Usage usage, long memoryBytes) {
  static final int MAX_P99_MILLIS = 250;
  static final Duration MAX_QUEUE_DELAY = Duration.ofMillis(500);

  /** This step and a later one at the same rate. */
  Step plus(Step later) {
    return new Step(
        rate,
        Stream.concat(outcomes.stream(), later.outcomes.stream()).toList(),
        Comparators.max(queueDelay, later.queueDelay),
        usage.plus(later.usage),
        later.memoryBytes);
  }

  boolean hasHeld() {
    return errors().isEmpty()
        && latencies(kind -> true).p99Millis() <= MAX_P99_MILLIS
        && queueDelay.compareTo(MAX_QUEUE_DELAY) <= 0;
  }

  List<String> errors() {
    return outcomes.stream().flatMap(outcome -> outcome.error().stream()).toList();
  }

  Latencies latencies(Predicate<Kind> kinds) {
    Latencies latencies = new Latencies();
    outcomes.stream()
        .filter(outcome -> kinds.test(outcome.request().kind()))
        .forEach(outcome -> latencies.add(outcome.latencyNanos()));
    return latencies;
  }

  /** Scales an amount of the whole step to one account's hour. */
  double perAccountHour(double amount) {
    return amount * BusyHour.REQUESTS_PER_ACCOUNT / outcomes.size();
  }

  double accountsPerCore() {
    return accountsPerCore(usage.totalCpuMillis());
  }

  double accountsPerCoreWithoutCompilers() {
    return accountsPerCore(usage.cpuMillisWithoutCompilers());
  }

  private double accountsPerCore(long cpuMillis) {
    return Duration.ofHours(1).toMillis() / perAccountHour((double) cpuMillis);
  }
}
