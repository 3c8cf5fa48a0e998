package dev.staffetta.load;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Formats the rounds of a row: a line for each server, and the ratios of the first server to each
 * other one.
 *
 * @param names of the servers
 */
record ComparisonReport(List<String> names) {
  /** Formats a row, given each server's rounds. */
  List<String> lines(ComparisonRow row, List<List<Round>> rounds) {
    boolean areFirstCalls = row.procedure() instanceof FirstCalls;
    List<String> lines = new ArrayList<>(List.of(row.name() + ": " + row.description()));
    for (int i = 0; i < names.size(); i++) {
      lines.add(line(names.get(i), figures(rounds.get(i), areFirstCalls)));
    }
    for (int i = 1; i < names.size(); i++) {
      lines.add(
          line("ratio to " + names.get(i), ratios(rounds.get(0), rounds.get(i), areFirstCalls)));
    }
    return lines;
  }

  private static String line(String label, List<String> figures) {
    return format("  %-27s %s", label, String.join("   ", figures));
  }

  private static List<String> figures(List<Round> rounds, boolean areFirstCalls) {
    Round all = Round.sum(rounds);
    List<String> figures = new ArrayList<>();
    if (areSingleCalls(rounds)) {
      figures.add(format("median %,.1f ms", median(rounds, ComparisonReport::millis)));
    } else {
      figures.add(format("%,.1f/s", median(rounds, Round::perSecond)));
      if (all.bytes() > 0) {
        figures.add(format("%,.1f MB/s", median(rounds, Round::megabytesPerSecond)));
      }
      figures.add(format("p50 %,.2f ms", all.latencies().p50Millis()));
      figures.add(format("p99 %,.2f ms", all.latencies().p99Millis()));
    }
    if (areFirstCalls || areSingleCalls(rounds)) {
      figures.add(
          rounds.stream()
              .map(round -> format("%,.1f", millis(round)))
              .collect(Collectors.joining(" / ", "in order ", " ms")));
    }
    figures.add(
        format(
            "CPU %,.2f ms each (client %,.2f)",
            all.cpuMillisEach(), (double) all.clientCpuMillis() / all.count()));
    return figures;
  }

  private static List<String> ratios(List<Round> own, List<Round> other, boolean areFirstCalls) {
    double[] each =
        IntStream.range(0, own.size())
            .mapToDouble(i -> own.get(i).perSecond() / other.get(i).perSecond())
            .toArray();
    List<String> ratios = new ArrayList<>();
    ratios.add(
        format(
            "speed %.2f (%.2f to %.2f)",
            median(own, Round::perSecond) / median(other, Round::perSecond),
            Arrays.stream(each).min().orElseThrow(),
            Arrays.stream(each).max().orElseThrow()));
    if (areFirstCalls) {
      ratios.add(format("the very first %.2f", each[0]));
    }
    Round ownSum = Round.sum(own);
    Round otherSum = Round.sum(other);
    if (!areSingleCalls(own)) {
      ratios.add(
          format("p50 %.2f", ownSum.latencies().p50Millis() / otherSum.latencies().p50Millis()));
      ratios.add(
          format("p99 %.2f", ownSum.latencies().p99Millis() / otherSum.latencies().p99Millis()));
    }
    if (otherSum.cpuMillis() > 0) {
      ratios.add(format("CPU %.2f", ownSum.cpuMillisEach() / otherSum.cpuMillisEach()));
    }
    return ratios;
  }

  /** Three latencies have no percentiles, so each is shown. */
  private static boolean areSingleCalls(List<Round> rounds) {
    return rounds.stream().allMatch(round -> round.count() == 1);
  }

  private static double millis(Round round) {
    return round.nanos() / 1e6;
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  @FormatMethod
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
