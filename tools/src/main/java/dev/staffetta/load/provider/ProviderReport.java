package dev.staffetta.load.provider;

import com.google.common.base.Stopwatch;
import com.google.common.math.Quantiles;
import com.google.errorprone.annotations.FormatMethod;
import dev.staffetta.load.Latencies;
import dev.staffetta.load.network.Delays;
import dev.staffetta.load.provider.Request.Kind;
import java.util.Arrays;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints the benchmark's method, progress and results. */
final class ProviderReport {
  private final Consumer<String> out;
  private final Stopwatch running = Stopwatch.createStarted();

  ProviderReport(Consumer<String> out) {
    this.out = out;
  }

  void method(Population population, ProviderMail mail, Delays delays) {
    IntSummaryStatistics sizes =
        IntStream.range(0, population.size())
            .map(account -> mail.aged(account).size() + mail.initial(account).size())
            .summaryStatistics();
    print(
        "%,d accounts in %,d domain(s), with %,d to %,d messages (mean %,.0f); %,d hold an IDLE connection.",
        population.size(),
        population.domainCount(),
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
        "A round trip between machines takes %.1f ms, and an fsync %.1f ms longer.",
        delays.roundTrip().toNanos() / 1e6, delays.fsync().toNanos() / 1e6);
    print(
        "A rate holds with p99 <= %d ms, no error, and all mail delivered and replicated %d ms after the last reply.",
        Step.MAX_P99_MILLIS, Step.MAX_QUEUE_DELAY.toMillis());
  }

  void side(String name, List<String> description) {
    print("%n%s", name);
    description.forEach(line -> print("  %s", line));
    progress(name, "started and filled");
  }

  void progress(String side, String text) {
    print("  [%3d s] %-18s %s", running.elapsed().toSeconds(), side + ":", text);
  }

  void step(String side, Step step) {
    Latencies latencies = step.latencies(kind -> true);
    progress(
        side,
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

  /** Prints each side's figures, and compares the first with each of the others. */
  void results(Map<String, SideResult> sides) {
    sides.forEach(this::result);
    List<String> names = List.copyOf(sides.keySet());
    for (String other : names.subList(1, names.size())) {
      print("%n%s against %s", names.get(0), other);
      ratios(sides.get(names.get(0)), sides.get(other));
    }
  }

  private void result(String side, SideResult result) {
    Step step = result.total();
    Usage usage = step.usage();
    print("%n%s, all %d rounds", side, result.rounds().size());
    figure("accounts per core", format("%,.0f", step.accountsPerCore()));
    if (usage.cpuMillis().containsKey(Usage.COMPILERS)) {
      figure(
          "  without the JIT compilers", format("%,.0f", step.accountsPerCoreWithoutCompilers()));
    }
    figure("rate", rate(step.rate()));
    result.highestRate().ifPresent(highest -> figure("highest rate that held", rate(highest)));
    figure("memory (PSS)", format("%,d MB", step.memoryBytes() >> 20));
    figure("CPU ms per account and hour", list(usage.cpuMillis(), step.perAccountHour(1)));
    figure("  of which the password hash", format("about %.0f", Math.max(0, result.hashMillis())));
    figure("  of which also used when idle", format("about %.0f", result.idleMillis()));
    figure(
        "  besides, load and proxies",
        format("%.1f", step.perAccountHour((double) usage.clientCpuMillis())));
    if (!usage.entityStarts().isEmpty()) {
      figure(
          "entity starts per 100 requests",
          list(usage.entityStarts(), 100.0 / step.outcomes().size()));
    }
    figure(
        "TLS sessions resumed",
        format("%d of %d", usage.handshakes() - usage.fullHandshakes(), usage.handshakes()));
    figure("all requests", percentiles(step.latencies(kind -> true)));
    for (Kind kind : Kind.values()) {
      figure(name(kind), percentiles(step.latencies(kind::equals)));
    }
  }

  private void ratios(SideResult side, SideResult other) {
    figure("accounts per core", ratioByRound(side, other, Step::accountsPerCore));
    figure(
        "  without the JIT compilers",
        ratioByRound(side, other, Step::accountsPerCoreWithoutCompilers));
    figure(
        "  and without the idle cost",
        format("%.2f times", other.marginalMillis() / side.marginalMillis()));
    if (side.highestRate().isPresent() && other.highestRate().isPresent()) {
      figure(
          "highest rate that held",
          format(
              "%.2f times", side.highestRate().getAsDouble() / other.highestRate().getAsDouble()));
    }
    figure(
        "memory",
        format("%.2f times", (double) side.total().memoryBytes() / other.total().memoryBytes()));
  }

  private static String ratioByRound(
      SideResult side, SideResult other, ToDoubleFunction<Step> figure) {
    List<Double> ratios =
        IntStream.range(0, side.rounds().size())
            .mapToObj(
                i ->
                    figure.applyAsDouble(side.rounds().get(i))
                        / figure.applyAsDouble(other.rounds().get(i)))
            .toList();
    return format(
        "%.2f times (the median round; %.2f to %.2f)",
        Quantiles.median().compute(ratios), Collections.min(ratios), Collections.max(ratios));
  }

  private static String rate(double perSecond) {
    return format(
        "%.1f requests/s, the busy hour of %,.0f accounts",
        perSecond, BusyHour.accountsAt(perSecond));
  }

  private static String percentiles(Latencies latencies) {
    return format("p50 %.0f ms, p99 %.0f ms", latencies.p50Millis(), latencies.p99Millis());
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
