package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.HistoryChecker;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.Bystanders;
import dev.staffetta.nemesis.load.Flood;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One account searches and fetches on 24 connections, and then receives 2 MB messages on 60. Twelve
 * other users must hardly notice.
 */
final class NoisyNeighbourScenario implements Scenario {
  private static final String NOISY = "noisy@example.com";
  private static final int MESSAGES = 2_000;
  private static final int MAX_P99_MILLIS = 250;
  private static final Duration NORMAL_LOAD = Duration.ofSeconds(10);

  /** All connections of a flood begin at once, before any queue can hold them back. */
  private static final Duration ONSET = Duration.ofSeconds(4);

  private final ScenarioContext context;
  private final Duration floodTime;
  private final Random random;
  private final Consumer<String> out;
  private final Map<String, TimeSpan> floods = new LinkedHashMap<>();

  /**
   * @param program the checkout whose build is tested
   */
  NoisyNeighbourScenario(
      Path program, Path directory, Duration floodTime, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.floodTime = floodTime;
    this.random = new Random(seed);
    this.out = out;
    ProcessCluster cluster = ProcessCluster.withProductionJvm(program, directory);
    this.context = ScenarioContext.set(cluster, 3, Accounts.numbered(12), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    context.importAccounts(List.of(NOISY));
    new ClusterAdmin(context.cluster())
        .await(
            1,
            "it is healthy",
            ScenarioContext.HEALS_WITHIN,
            status -> ClusterAdmin.isSettled(status, 3));
    List<NodeAddress> nodes = context.cluster().addresses();
    try (Flood filling = Flood.sending(noisy(), nodes, 12, 20_000, Duration.ZERO, random)) {
      filling.awaitDone(MESSAGES, ScenarioContext.HEALS_WITHIN);
    }
    Bystanders others = new Bystanders(context.scene(), nodes, random);
    TimeSpan normal;
    try (others) {
      Thread.sleep(NORMAL_LOAD.toMillis());
      normal = new TimeSpan(now() - NORMAL_LOAD.toNanos() / 2, now());
      flood(
          "searches and fetches on 24 connections",
          () -> Flood.reading(noisy(), nodes, 24, random));
      flood(
          "2 MB messages on 60 connections",
          () -> Flood.sending(noisy(), nodes, 60, 2_000_000, Duration.ZERO, random));
    }
    out.accept(latency("without a flood", others, normal));
    floods.forEach(
        (what, span) -> {
          out.accept(latency(what, others, span));
          TimeSpan steady = new TimeSpan(span.began() + ONSET.toNanos(), span.ended());
          out.accept(latency("  after its first " + ONSET.toSeconds() + " s", others, steady));
          if (others.millis(99, span) > MAX_P99_MILLIS) {
            context
                .recorder()
                .complain("the other users", "all nodes", latency(what, others, span));
          }
        });
    return HistoryChecker.check(context.recorder().history());
  }

  private void flood(String what, Supplier<Flood> start) throws InterruptedException {
    long began = now();
    Flood flood = start.get();
    try (flood) {
      Thread.sleep(floodTime.toMillis());
      floods.put(what, new TimeSpan(began, now()));
    }
    out.accept(
        String.format(
            Locale.ROOT,
            "%s: %d done in %.0f s, %d refused",
            what,
            flood.done(),
            (now() - began) / 1e9,
            flood.refused()));
  }

  private static String latency(String what, Bystanders others, TimeSpan span) {
    return String.format(
        Locale.ROOT,
        "%s: the others' p50 is %.0f ms, p90 %.0f ms, p99 %.0f ms",
        what,
        others.millis(50, span),
        others.millis(90, span),
        others.millis(99, span));
  }

  private RoundContext noisy() {
    return context.scene().withAccounts(List.of(NOISY));
  }

  private long now() {
    return context.recorder().now();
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
