package dev.staffetta.load;

import com.google.common.collect.Comparators;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * The same work on Staffetta and on Postfix with Dovecot. Both run all the time and work in turns,
 * so that what else the machine does strikes both alike.
 */
final class ServerComparison {
  private static final int ROUNDS = 3;

  /** At most: they have caches to fill, and nothing to compile. */
  private static final Duration OTHERS_WARM_UP = Duration.ofSeconds(5);

  private static final String LINE = "%-38s %22s %22s   %-18s %s";

  private final Path data;
  private final int nodes;
  private final List<ComparisonRow> rows;
  private final Duration warmUp;
  private final Duration duration;
  private final String javaOptions;
  private final Consumer<String> out;

  /**
   * @param data absolute, empty
   * @param nodes of a local cluster; 0: one server
   * @param warmUp for how long Staffetta does a row's work before it is measured
   * @param duration of each of the rounds
   */
  ServerComparison(
      Path data,
      int nodes,
      List<ComparisonRow> rows,
      Duration warmUp,
      Duration duration,
      String javaOptions,
      Consumer<String> out) {
    this.data = data;
    this.nodes = nodes;
    this.rows = rows;
    this.warmUp = warmUp;
    this.duration = duration;
    this.javaOptions = javaOptions;
    this.out = out;
  }

  void run() throws Exception {
    // Postfix' and Dovecot's processes are not root's.
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path own = Files.createDirectories(data.resolve("staffetta"));
    Path others = Files.createDirectories(data.resolve("others"));
    try (ComparedServer staffetta =
            StaffettaServer.start(own, nodes, BenchmarkAccounts.all(), javaOptions);
        ComparedServer beside =
            new PostfixDovecot(others, BenchmarkAccounts.all(), StaffettaServer.PASSWORD)) {
      out.accept(
          LINE.formatted(
              "a second, processor time each",
              staffetta.name(),
              beside.name(),
              "times as much",
              "of the processor time each"));
      for (ComparisonRow row : rows) {
        out.accept(compare(row, staffetta, beside));
      }
    }
  }

  private String compare(ComparisonRow row, ComparedServer staffetta, ComparedServer beside)
      throws Exception {
    List<Workload.Done> own = new ArrayList<>();
    List<Workload.Done> others = new ArrayList<>();
    for (ComparedServer server : List.of(staffetta, beside)) {
      row.work().prepare(server);
      row.work()
          .run(server, server == staffetta ? warmUp : Comparators.min(warmUp, OTHERS_WARM_UP));
    }
    for (int round = 0; round < ROUNDS; round++) {
      own.add(row.work().run(staffetta, duration));
      others.add(row.work().run(beside, duration));
    }
    return LINE.formatted(
        row.what(),
        figures(own),
        figures(others),
        ratio(own, others, Workload.Done::perSecond),
        ratio(own, others, Workload.Done::cpuEach));
  }

  private static String figures(List<Workload.Done> rounds) {
    return String.format(
        Locale.ROOT,
        "%,.1f/s %,.2f ms",
        median(rounds, Workload.Done::perSecond),
        median(rounds, Workload.Done::cpuEach));
  }

  /** Of the medians; and the least and the most of all rounds, each with the one beside it. */
  private static String ratio(
      List<Workload.Done> own, List<Workload.Done> others, ToDoubleFunction<Workload.Done> figure) {
    double[] each = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      each[i] = figure.applyAsDouble(own.get(i)) / figure.applyAsDouble(others.get(i));
    }
    Arrays.sort(each);
    return String.format(
        Locale.ROOT,
        "%.2f (%.2f–%.2f)",
        median(own, figure) / median(others, figure),
        each[0],
        each[ROUNDS - 1]);
  }

  private static double median(List<Workload.Done> rounds, ToDoubleFunction<Workload.Done> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }
}
