package dev.staffetta.nemesis;

import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.HistoryChecker;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.LatencyLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Measures what a distant tiebreaker costs the two main sites. The delay to it changes every second
 * or so, so that variations of the machine's speed affect all delays alike.
 */
final class TiebreakerScenario implements Scenario {
  private static final int TIEBREAKER = 3;
  private static final double TARGET_RATIO = 1.2;

  /** In each direction: none, a round trip of 40 ms, and one of 80 ms. */
  private static final List<Duration> DELAYS =
      List.of(Duration.ZERO, Duration.ofMillis(20), Duration.ofMillis(40));

  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final int CYCLES = 14;

  /** An unmeasured period in which the leaders find out which follower is now faster. */
  private static final Duration SETTLING = Duration.ofMillis(400);

  private static final Duration TURN = Duration.ofMillis(900);

  private final ScenarioContext context;
  private final List<NodeAddress> sites;
  private final Random random;
  private final Consumer<String> out;

  TiebreakerScenario(Path directory, int accounts, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.out = out;
    ProcessCluster cluster =
        new ProcessCluster(
            directory, ProcessCluster.JAVA_OPTIONS, false, ProcessCluster.DEFAULT_LOG_SIZES);
    cluster.configure(1, "staffetta.node.zone = site-1");
    cluster.configure(2, "staffetta.node.zone = site-2");
    cluster.configure(TIEBREAKER, "staffetta.node.tiebreaker = true");
    this.context =
        ScenarioContext.set(cluster, 2, ScenarioContext.Accounts.numbered(accounts), out);
    this.sites = cluster.addresses();
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    cluster.launch(TIEBREAKER);
    new ClusterAdmin(cluster)
        .await(
            1,
            "the tiebreaker has a replica of every partition",
            ScenarioContext.HEALS_WITHIN,
            status -> ClusterAdmin.isSettled(status, 3));
    LatencyLoad load = new LatencyLoad(context.scene(), sites, random);
    Map<Duration, List<TimeSpan>> turns = new LinkedHashMap<>();
    try (load) {
      Thread.sleep(WARM_UP.toMillis());
      for (int cycle = 0; cycle < CYCLES; cycle++) {
        List<Duration> order = new ArrayList<>(DELAYS);
        Collections.rotate(order, cycle / 2);
        for (Duration delay : order) {
          turns.computeIfAbsent(delay, first -> new ArrayList<>()).add(takeTurn(delay));
        }
      }
      load.end();
    }
    if (cluster.leaders().containsValue(TIEBREAKER)) {
      context.recorder().complain("the operator", "node3", "the tiebreaker leads a partition");
    }
    print(load, turns);
    return HistoryChecker.check(context.recorder().history());
  }

  private TimeSpan takeTurn(Duration delay) throws InterruptedException {
    context.cluster().delayLinks(TIEBREAKER, delay);
    Thread.sleep(SETTLING.toMillis());
    long began = context.recorder().now();
    Thread.sleep(TURN.toMillis());
    return new TimeSpan(began, context.recorder().now());
  }

  private void print(LatencyLoad load, Map<Duration, List<TimeSpan>> turns) {
    out.accept("latency by round trip to the tiebreaker; the target ratio is " + TARGET_RATIO);
    for (LatencyLoad.Request request : LatencyLoad.Request.values()) {
      double[] near = load.sortedMillis(request, turns.get(Duration.ZERO));
      for (Duration delay : DELAYS) {
        double[] far = load.sortedMillis(request, turns.get(delay));
        out.accept(
            String.format(
                Locale.ROOT,
                "%-14s %2d ms: %5d requests, p50 %s, p90 %s, mean %s",
                request,
                delay.multipliedBy(2).toMillis(),
                far.length,
                beside(quantile(far, 0.5), quantile(near, 0.5)),
                beside(quantile(far, 0.9), quantile(near, 0.9)),
                beside(mean(far), mean(near))));
      }
    }
  }

  private static String beside(double millis, double withoutDelay) {
    return String.format(Locale.ROOT, "%5.1f ms (%.2f)", millis, millis / withoutDelay);
  }

  private static double quantile(double[] sorted, double quantile) {
    return sorted.length == 0 ? Double.NaN : sorted[(int) (quantile * (sorted.length - 1))];
  }

  private static double mean(double[] values) {
    return Arrays.stream(values).average().orElse(Double.NaN);
  }

  @Override
  public ProcessCluster cluster() {
    return context.cluster();
  }

  @Override
  public void report(List<Violation> violations) {
    context.report(violations);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    context.close();
  }
}
