package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Restarts or upgrades one node at a time: SIGTERM, start, wait until the cluster is healthy.
 * Clients run on every node, and some fail over to another. Those may get brief temporary errors,
 * but no permanent ones, and nothing may be lost.
 */
final class RollingRestartScenario implements Scenario {
  /** The default of {@code node.shutdown-deadline}, and a little for the process to end. */
  private static final Duration STOPS_WITHIN = Duration.ofSeconds(35);

  private static final Duration STARTS_WITHIN = Duration.ofSeconds(60);
  private static final Duration HEALTHY_AFTER = Duration.ofSeconds(3);
  private static final int MILLIS_BETWEEN_NODES = 5_000;
  private static final int ROAMING = 3;

  private final ScenarioContext context;
  private final Random random;
  private final int rounds;
  private final Consumer<String> out;
  private final boolean isUpgrade;

  private RollingRestartScenario(
      ProcessCluster cluster,
      int nodes,
      int accounts,
      int rounds,
      long seed,
      boolean isUpgrade,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.rounds = rounds;
    this.out = out;
    this.isUpgrade = isUpgrade;
    this.context = ScenarioContext.set(cluster, nodes, Accounts.numbered(accounts), out);
  }

  /** Restarts the current version for the given number of rounds. */
  static RollingRestartScenario of(
      Path directory, int nodes, int accounts, int rounds, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.JAVA_OPTIONS, false);
    return new RollingRestartScenario(cluster, nodes, accounts, rounds, seed, false, out);
  }

  /** Upgrades once from the previous release. */
  static RollingRestartScenario upgrade(
      Path directory, int nodes, int accounts, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    ProcessCluster cluster = ProcessCluster.of(PreviousRelease.build(out), directory, List.of());
    return new RollingRestartScenario(cluster, nodes, accounts, 1, seed, true, out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    UndeleteProbe probe = new UndeleteProbe(cluster);
    // At full speed, the clients fill the store faster than the upgrade's backups can read it.
    RoundContext roundContext = context.scene().slowed(isUpgrade ? 10 : 1);
    try (ClientLoad load = new ClientLoad(roundContext, cluster.addresses(), 1, random)) {
      for (int i = 1; i <= ROAMING; i++) {
        load.roam("roaming" + i, cluster.addresses(), random);
      }
      for (int round = 1; round <= rounds; round++) {
        for (int node : cluster.numbers()) {
          Thread.sleep(MILLIS_BETWEEN_NODES);
          restart(node);
          if (isUpgrade && node < cluster.numbers().size()) {
            checkReleasedFeatures(probe, node, node + 1);
          }
          out.accept(
              String.format(
                  Locale.ROOT,
                  "  the longest that a client had to try again so far: %.1f s; %d acknowledged",
                  load.longestRetry().toMillis() / 1e3,
                  context.recorder().acknowledged()));
        }
      }
      load.end();
    }
    return context.settle();
  }

  private void restart(int node) throws IOException, InterruptedException {
    String name = "node" + node;
    ServerProcess process = context.cluster().process(node);
    context.disturbances().begin(name, context.recorder().now());
    long began = System.nanoTime();
    process.signal("TERM");
    if (!process.awaitEnd(STOPS_WITHIN)) {
      complain(name, "has not stopped " + STOPS_WITHIN + " after SIGTERM");
      process.kill();
    }
    long stopped = System.nanoTime();
    process.install(ServerProcess.repository());
    process.start();
    long greeted = System.nanoTime();
    context
        .cluster()
        .awaitReady(STARTS_WITHIN)
        .forEach(
            n -> complain(n, "is not ready " + STARTS_WITHIN + " after " + name + " came back"));
    awaitWhole(name);
    long whole = System.nanoTime();
    context.disturbances().end(name, context.recorder().now() + HEALTHY_AFTER.toNanos());
    out.accept(
        String.format(
            Locale.ROOT,
            "%s: stopped in %.1f s, greets after another %.1f s, all whole after another %.1f s",
            name,
            (stopped - began) / 1e9,
            (greeted - stopped) / 1e9,
            (whole - greeted) / 1e9));
  }

  private void checkReleasedFeatures(UndeleteProbe probe, int upgraded, int old)
      throws InterruptedException {
    try {
      probe.deleteAndUndelete(upgraded, old);
      probe.deleteAndUndelete(old, upgraded);
      probe.backUp(upgraded);
      out.accept("  undelete and backup work between node" + upgraded + " and the old node" + old);
    } catch (IOException e) {
      complain("node" + upgraded, "in the middle of the upgrade: " + e.getMessage());
    }
  }

  private void awaitWhole(String name) throws InterruptedException {
    long deadline = System.nanoTime() + STARTS_WITHIN.toNanos();
    while (!context.cluster().isWhole()) {
      if (System.nanoTime() > deadline) {
        complain(name, "the cluster is not whole " + STARTS_WITHIN + " after it came back");
        return;
      }
      Thread.sleep(200);
    }
  }

  private void complain(String node, String what) {
    context.recorder().complain("the operator", node, what);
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
