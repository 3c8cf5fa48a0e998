package dev.staffetta.nemesis;

import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.HistoryChecker;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.Bystanders;
import dev.staffetta.nemesis.load.Flood;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures how many messages a second the cluster can take, and then offers three times as many.
 * Throughput must hold, no node may restart, and latency must be normal soon afterwards.
 */
final class OverloadScenario implements Scenario {
  private static final String BUSY_DOMAIN = "busy.example.com";
  private static final int MESSAGE_BYTES = 20_000;
  private static final List<Integer> PEAK_CONNECTIONS = List.of(30, 120);
  private static final int OVERLOAD_CONNECTIONS = 1_500;
  private static final int OVERLOAD_FACTOR = 3;
  private static final double MIN_SHARE_OF_PEAK = 0.8;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final Duration RECOVERY = Duration.ofSeconds(10);

  /** Latency is normal up to twice the earlier p99, or up to this. */
  private static final double NORMAL_P99_MILLIS = 100;

  /**
   * The outcome of the overload.
   *
   * @param accepted in messages a second
   */
  private record Overload(TimeSpan time, double accepted) {}

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final Duration overloadTime;
  private final List<AgedAccount> agedMail;
  private final Random random;
  private final Consumer<String> out;
  private final List<String> recipients =
      IntStream.rangeClosed(1, 30).mapToObj(i -> "user" + i + "@" + BUSY_DOMAIN).toList();

  /**
   * @param program the checkout whose build is tested
   */
  OverloadScenario(
      Path program,
      Path directory,
      Duration overloadTime,
      int agedMedian,
      long seed,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this.overloadTime = overloadTime;
    this.random = new Random(seed);
    this.out = out;
    this.agedMail = AgedAccount.population(recipients.size(), agedMedian, seed);
    List<String> settings =
        Stream.concat(
                ProcessCluster.DEFAULT_LOG_SIZES.stream(),
                Stream.of("staffetta.listeners.max-connections-per-address = 5000"))
            .toList();
    this.cluster = ProcessCluster.of(program, directory, settings);
    this.context = ScenarioContext.set(cluster, 3, Accounts.numbered(12), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    cluster.administer(ScenarioContext.HEALS_WITHIN, out, "", "domain", "add", BUSY_DOMAIN);
    context.importAgedAccounts(recipients, agedMail);
    long starts = starts();
    Bystanders others = new Bystanders(context.scene(), cluster.addresses(), random);
    TimeSpan before;
    TimeSpan during;
    TimeSpan after;
    try (others) {
      Thread.sleep(WARM_UP.toMillis());
      before = watch(now());
      int connections = fastestConnectionCount();
      double peakBefore = throughput(connections, overloadTime.dividedBy(2));
      Overload overload = overload(OVERLOAD_FACTOR * peakBefore);
      during = overload.time();
      after = watch(during.ended() + RECOVERY.toNanos());
      double peakAfter = throughput(connections, overloadTime.dividedBy(2));
      checkThroughput(overload.accepted(), peakBefore, peakAfter);
    }
    double normal = others.millis(99, before);
    out.accept(
        String.format(
            Locale.ROOT,
            "p99 of another domain's users: %.0f ms before, %.0f ms during, %.0f ms 10 s after",
            normal,
            others.millis(99, during),
            others.millis(99, after)));
    if (others.millis(99, after) > Math.max(2 * normal, NORMAL_P99_MILLIS)) {
      complain("latency is not normal 10 s after the load has ended");
    }
    if (starts() != starts || !cluster.isWhole()) {
      complain("a node has restarted, or is missing");
    }
    return HistoryChecker.check(context.recorder().history());
  }

  private int fastestConnectionCount() throws InterruptedException {
    int fastest = PEAK_CONNECTIONS.get(0);
    double highest = 0;
    for (int connections : PEAK_CONNECTIONS) {
      double rate = throughput(connections, WINDOW);
      if (rate > highest) {
        highest = rate;
        fastest = connections;
      }
    }
    return fastest;
  }

  /** The messages a second that the cluster accepts from connections that never pause. */
  private double throughput(int connections, Duration time) throws InterruptedException {
    try (Flood flood = send(connections, Duration.ZERO)) {
      Thread.sleep(WARM_UP.toMillis());
      return meanRate(flood, time, connections + " connections");
    }
  }

  private Overload overload(double offered) throws InterruptedException {
    Duration interval = Duration.ofNanos((long) (1e9 * OVERLOAD_CONNECTIONS / offered));
    long began = now();
    try (Flood flood = send(OVERLOAD_CONNECTIONS, interval)) {
      double accepted = meanRate(flood, overloadTime, Math.round(offered) + " messages/s offered");
      return new Overload(new TimeSpan(began, now()), accepted);
    }
  }

  /**
   * The peak is a mean, because the machine's speed drifts. The second measurement has a floor, so
   * that lasting damage from the overload cannot lower the mark to match.
   */
  private void checkThroughput(double accepted, double peakBefore, double peakAfter) {
    double peak = (peakBefore + Math.max(peakAfter, MIN_SHARE_OF_PEAK * peakBefore)) / 2;
    String result =
        String.format(
            Locale.ROOT,
            "throughput under overload is %.2f of the peak of %.0f messages/s",
            accepted / peak,
            peak);
    out.accept(result);
    if (accepted <= MIN_SHARE_OF_PEAK * peak) {
      complain(result);
    }
  }

  /** Measures whole windows until the time is over, and prints them. In messages a second. */
  private double meanRate(Flood flood, Duration time, String label) throws InterruptedException {
    List<Long> rates = new ArrayList<>();
    long began = now();
    do {
      rates.add(Math.round(rate(flood)));
    } while (now() - began < time.toNanos());
    double mean = rates.stream().mapToLong(rate -> rate).average().orElseThrow();
    out.accept(
        String.format(
            Locale.ROOT,
            "%s: %.0f/s accepted, %d refused; in each 10 s: %s",
            label,
            mean,
            flood.refused(),
            rates));
    return mean;
  }

  private Flood send(int connections, Duration interval) {
    return Flood.sending(
        context.scene().withAccounts(recipients),
        cluster.addresses(),
        connections,
        MESSAGE_BYTES,
        interval,
        random);
  }

  private double rate(Flood flood) throws InterruptedException {
    long done = flood.done();
    long began = now();
    Thread.sleep(WINDOW.toMillis());
    return (flood.done() - done) * 1e9 / (now() - began);
  }

  /** Waits until the window that begins then is over. */
  private TimeSpan watch(long beginNanos) throws InterruptedException {
    TimeSpan window = new TimeSpan(beginNanos, beginNanos + WINDOW.toNanos());
    Thread.sleep(Math.max(0, Duration.ofNanos(window.ended() - now()).toMillis()));
    return window;
  }

  private long starts() throws IOException {
    long starts = 0;
    for (int node : cluster.numbers()) {
      starts += cluster.countInLog(node, " is up after ");
    }
    return starts;
  }

  private long now() {
    return context.recorder().now();
  }

  private void complain(String what) {
    context.recorder().complain("the operator", "all nodes", what);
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
