package dev.staffetta.load.provider;

import com.google.common.base.Stopwatch;
import com.google.errorprone.annotations.FormatMethod;
import dev.staffetta.load.Latencies;
import dev.staffetta.load.provider.Request.Kind;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints the benchmark's method, progress and results. */
final class ProviderReport {
  private final Consumer<String> out;
  private final Stopwatch running = Stopwatch.createStarted();

  ProviderReport(Consumer<String> out) {
    this.out = out;
  }

  void method(Population population, ProviderMail mail) {
    IntSummaryStatistics sizes =
        IntStream.range(0, population.size())
            .map(account -> mail.aged(account).size() + mail.initial(account).size())
            .summaryStatistics();
    print(
        "%,d accounts in one domain, with %,d to %,d messages (mean %,.0f); %,d hold an IDLE connection.",
        population.size(),
        sizes.getMin(),
        sizes.getMax(),
        sizes.getAverage(),
        population.size() / Population.CLASSES);
    print(
        "Requests per account and hour: %s.",
        Arrays.stream(Kind.values())
            .map(kind -> kind.perHour + " " + name(kind))
            .collect(Collectors.joining(", ")));
    print(
        "As in real time, %.0f %% of them find an account unused for longer than the idle timeout.",
        100 * (1 - BusyHour.WARM_SHARE));
    print(
        "On every side one login in %d computes Argon2id (%,d KiB, %d passes); the others have a negligible hash.",
        Population.CLASSES, population.realHash().memoryKib(), population.realHash().passes());
    print(
        "A rate holds with p99 <= %d ms, no error, and all mail delivered %d ms after the last reply.",
        Step.MAX_P99_MILLIS, Step.MAX_QUEUE_DELAY.toMillis());
  }

  void side(String name, List<String> description) {
    print("%n%s", name);
    description.forEach(line -> print("  %s", line));
  }

  void progress(String text) {
    print("  [%3d s] %s", running.elapsed().toSeconds(), text);
  }

  void step(Step step) {
    Latencies latencies = step.latencies(kind -> true);
    progress(
        format(
            "%5.1f requests/s: p50 %.0f ms, p99 %.0f ms, %d errors, queue %d ms, %,.0f accounts per core: %s",
            step.rate(),
            latencies.p50Millis(),
            latencies.p99Millis(),
            step.errors().size(),
            step.queueDelay().toMillis(),
            step.accountsPerCore(),
            step.hasHeld() ? "holds" : "fails"));
    step.errors().stream().distinct().limit(3).forEach(error -> print("    %s", error));
    if (step.rate() > BusyHour.MAX_RATE) {
      print("    above %d requests/s, accounts may be warmer than in real time", BusyHour.MAX_RATE);
    }
  }

  void result(Step step, double hashMillis) {
    Usage usage = step.usage();
    figure("accounts per core", format("%,.0f", step.accountsPerCore()));
    figure(
        "rate",
        format(
            "%.1f requests/s, the busy hour of %,.0f accounts",
            step.rate(), BusyHour.accountsAt(step.rate())));
    figure("memory (PSS)", format("%,d MB", step.memoryBytes() >> 20));
    figure("CPU ms per account and hour", list(usage.cpuMillis(), step.perAccountHour(1)));
    figure("  of which the password hash", format("about %.0f", Math.max(0, hashMillis)));
    figure(
        "  besides, the load generator",
        format("%.1f", step.perAccountHour((double) usage.clientCpuMillis())));
    if (!usage.entityStarts().isEmpty()) {
      figure(
          "entity starts per 100 requests",
          list(usage.entityStarts(), 100.0 / step.outcomes().size()));
    }
    figure(
        "TLS sessions resumed",
        format("%d of %d", usage.handshakes() - usage.fullHandshakes(), usage.handshakes()));
    for (Kind kind : Kind.values()) {
      Latencies latencies = step.latencies(kind::equals);
      figure(
          name(kind),
          format("p50 %.0f ms, p99 %.0f ms", latencies.p50Millis(), latencies.p99Millis()));
    }
  }

  void ratio(String name, Step step, String otherName, Step other) {
    print(
        "%n%s against %s: %.2f times the accounts per core, %.2f times the rate, %.2f times the memory",
        name,
        otherName,
        step.accountsPerCore() / other.accountsPerCore(),
        step.rate() / other.rate(),
        (double) step.memoryBytes() / other.memoryBytes());
  }

  private static String name(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String list(Map<String, Long> amounts, double factor) {
    return amounts.entrySet().stream()
        .filter(amount -> amount.getValue() != 0)
        .map(amount -> format("%s %.1f", amount.getKey(), amount.getValue().doubleValue() * factor))
        .collect(Collectors.joining(", "));
  }

  private void figure(String name, String value) {
    print("  %-31s %s", name, value);
  }

  @FormatMethod
  private void print(String pattern, Object... values) {
    out.accept(format(pattern, values));
  }

  @FormatMethod
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
