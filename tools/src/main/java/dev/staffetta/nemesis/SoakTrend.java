package dev.staffetta.nemesis;

import dev.staffetta.nemesis.history.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The samples of a soak: shows them as a table, and compares each node's last with its first. */
final class SoakTrend {
  static final String HEADER =
      "minute  node   heap MB  threads  descriptors  p50 ms  p99 ms  CPU %  rejoins  after";

  private static final List<Tolerance> RESOURCES =
      List.of(
          new Tolerance("heap in MB", Sample::heapMegabytes, 1.1, 16),
          new Tolerance("threads", Sample::threads, 1.1, 10),
          new Tolerance("descriptors", Sample::descriptors, 1.1, 20));
  private static final List<Tolerance> LATENCIES =
      List.of(
          new Tolerance("p50 in ms", Sample::p50Millis, 1.5, 5),
          new Tolerance("p99 in ms", Sample::p99Millis, 2, 100));

  private final List<Sample> samples = new ArrayList<>();

  /**
   * One node at the end of a round.
   *
   * @param cpuPercent of one core, since its previous sample
   * @param rejoins how often it has rejoined its cluster so far
   * @param after what happened in the round
   */
  record Sample(
      double minute,
      int node,
      long pid,
      double heapMegabytes,
      int threads,
      int descriptors,
      double p50Millis,
      double p99Millis,
      double cpuPercent,
      long rejoins,
      String after) {
    String row() {
      return String.format(
          Locale.ROOT,
          "%6.1f  node%d  %7.1f  %7d  %11d  %6.1f  %6.1f  %5.1f  %7d  %s",
          minute,
          node,
          heapMegabytes,
          threads,
          descriptors,
          p50Millis,
          p99Millis,
          cpuPercent,
          rejoins,
          after);
    }
  }

  private record Tolerance(String what, ToDoubleFunction<Sample> value, double factor, int slack) {
    Stream<Violation> check(Sample first, Sample last) {
      double began = value.applyAsDouble(first);
      double ended = value.applyAsDouble(last);
      if (Double.isFinite(began) && ended <= began * factor + slack) {
        return Stream.empty();
      }
      String text =
          String.format(
              Locale.ROOT, "node%d went from %.1f to %.1f; %s", last.node(), began, ended, this);
      return Stream.of(new Violation("a soak ends as it began", text, List.of()));
    }

    @Override
    public String toString() {
      return what + " at most " + factor + " times the first sample plus " + slack;
    }
  }

  static List<String> tolerances() {
    return Stream.concat(RESOURCES.stream(), LATENCIES.stream()).map(Tolerance::toString).toList();
  }

  void add(Sample sample) {
    samples.add(sample);
  }

  boolean hasRejoins() {
    return samples.stream().anyMatch(sample -> sample.rejoins() > 0);
  }

  /** All samples, node by node. */
  List<String> rows() {
    return samples.stream().sorted(Comparator.comparingInt(Sample::node)).map(Sample::row).toList();
  }

  /**
   * Reports the measures that exceed their tolerance. For a restarted node, only latency is
   * compared.
   */
  List<Violation> check() {
    return samples.stream().map(Sample::node).distinct().flatMap(this::check).toList();
  }

  private Stream<Violation> check(int node) {
    List<Sample> own = samples.stream().filter(sample -> sample.node() == node).toList();
    Sample first = own.get(0);
    Sample last = own.get(own.size() - 1);
    return Stream.concat(
            first.pid() == last.pid() ? RESOURCES.stream() : Stream.empty(), LATENCIES.stream())
        .flatMap(tolerance -> tolerance.check(first, last));
  }
}
