package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Kills leaders under load and measures how long it takes until each mailbox that they led
 * acknowledges a write to a session on another node.
 */
final class FailoverScenario implements Scenario {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(60);
  private static final int MILLIS_BETWEEN_KILLS = 8_000;

  private final ScenarioContext context;
  private final Random random;
  private final int kills;
  private final Consumer<String> out;
  private final List<String> accounts;

  FailoverScenario(
      Path program, Path directory, int nodes, int kills, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.kills = kills;
    this.out = out;
    ProcessCluster cluster =
        ProcessCluster.of(
            program,
            directory,
            List.of(ScenarioContext.NINE_PARTITIONS, ProcessCluster.DEFAULT_WRITE_BUFFER));
    this.context = ScenarioContext.set(cluster, nodes, Accounts.inEachPartition(1), out);
    this.accounts = context.accounts();
  }

  /** Runs the kills, prints the failover times, and checks the history. */
  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    List<Duration> all = new ArrayList<>();
    RoundContext roundContext = context.scene();
    try (ClientLoad load = new ClientLoad(roundContext, context.cluster().addresses(), 1, random)) {
      for (int i = 1; i <= kills; i++) {
        Thread.sleep(MILLIS_BETWEEN_KILLS);
        all.addAll(kill(i, roundContext));
      }
      load.end();
    }
    Collections.sort(all);
    if (!all.isEmpty()) {
      out.accept(
          String.format(
              Locale.ROOT,
              "from kill -9 to the first acknowledged write, %d mailboxes over %d kills: median %.2f s,"
                  + " nine of ten within %.2f s, worst %.2f s",
              all.size(),
              kills,
              seconds(all.get(all.size() / 2)),
              seconds(all.get(all.size() * 9 / 10)),
              seconds(all.get(all.size() - 1))));
    }
    return context.settle();
  }

  private List<Duration> kill(int number, RoundContext roundContext)
      throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    Map<Integer, Integer> leaders = cluster.leaders();
    if (leaders.isEmpty()) {
      context.recorder().complain("the nemesis", "all", "no node says who leads");
      return List.of();
    }
    List<Integer> leading = leaders.values().stream().distinct().sorted().toList();
    int victim = leading.get(random.nextInt(leading.size()));
    List<NodeAddress> others =
        cluster.addresses().stream().filter(a -> !a.name().equals("node" + victim)).toList();
    List<WriteAvailabilityProbe> probes = new ArrayList<>();
    List<Integer> partitions = new ArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Map.Entry<Integer, Integer> leader : leaders.entrySet()) {
        if (leader.getValue() == victim) {
          NodeAddress other = others.get(random.nextInt(others.size()));
          String account = accounts.get(leader.getKey());
          probes.add(new WriteAvailabilityProbe(other, roundContext, account, random.nextLong()));
          partitions.add(leader.getKey());
        }
      }
      context.disturbances().begin("node" + victim, context.recorder().now());
      Map<Integer, Integer> still = cluster.leaders();
      cluster.process(victim).kill();
      long killed = System.nanoTime();
      List<Future<Duration>> waiting = new ArrayList<>();
      for (int i = 0; i < probes.size(); i++) {
        // Skip partitions whose leadership moved before the kill.
        if (Integer.valueOf(victim).equals(still.get(partitions.get(i)))) {
          probes.get(i).since(killed);
          waiting.add(threads.submit(probes.get(i)));
        }
      }
      List<Duration> times = collect(waiting, victim);
      out.accept(
          String.format(
              Locale.ROOT,
              "kill %d: node%d, which led %s: %s s",
              number,
              victim,
              partitions,
              times.stream().map(t -> String.format(Locale.ROOT, "%.2f", seconds(t))).toList()));
      return times;
    } finally {
      threads.shutdownNow();
      for (WriteAvailabilityProbe probe : probes) {
        probe.close();
      }
      comeBack(victim);
    }
  }

  private List<Duration> collect(List<Future<Duration>> waiting, int victim)
      throws InterruptedException {
    List<Duration> times = new ArrayList<>();
    long deadline = System.nanoTime() + PROBE_TIMEOUT.toNanos();
    for (Future<Duration> time : waiting) {
      try {
        times.add(time.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS));
      } catch (TimeoutException never) {
        context
            .recorder()
            .complain(
                "the probe",
                "node" + victim,
                "a mailbox that it led took no write for " + PROBE_TIMEOUT + " after its kill");
      } catch (ExecutionException broken) {
        throw new IllegalStateException("a probe is broken", broken.getCause());
      }
    }
    return times;
  }

  private void comeBack(int victim) throws IOException, InterruptedException {
    context.cluster().process(victim).launch();
    context
        .cluster()
        .awaitReady(ScenarioContext.HEALS_WITHIN)
        .forEach(n -> context.recorder().complain("the nemesis", n, "is not ready after a kill"));
    context.disturbances().end("node" + victim, context.recorder().now());
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1e3;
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
