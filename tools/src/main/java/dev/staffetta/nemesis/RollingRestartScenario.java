package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Restarts one node at a time: SIGTERM, start, wait until the cluster is healthy. Clients run on
 * every node, and some fail over to another. Those may get brief temporary errors, but no permanent
 * ones, and nothing may be lost.
 */
final class RollingRestartScenario implements Scenario {
  private static final int ROAMING = 3;

  private final ScenarioContext context;
  private final Random random;
  private final int rounds;
  private final Consumer<String> out;

  RollingRestartScenario(
      Path directory, int nodes, int accounts, int rounds, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.rounds = rounds;
    this.out = out;
    ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.JAVA_OPTIONS, false);
    this.context = ScenarioContext.set(cluster, nodes, Accounts.numbered(accounts), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    NodeRestarter restarter = new NodeRestarter(context, out);
    try (ClientLoad load = new ClientLoad(context.scene(), cluster.addresses(), 1, random);
        BackgroundMaintenance maintenance = new BackgroundMaintenance(context)) {
      for (int i = 1; i <= ROAMING; i++) {
        load.roam("roaming" + i, cluster.addresses(), random);
      }
      for (int round = 1; round <= rounds; round++) {
        for (int node : cluster.numbers()) {
          restarter.restart(node, stopped -> {});
          out.accept(
              String.format(
                  Locale.ROOT,
                  "  the longest that a client had to try again so far: %s; %d acknowledged",
                  load.describeLongestRetry(),
                  context.recorder().acknowledged()));
        }
      }
      load.end();
      maintenance.end(out);
    }
    new StoreAudit(cluster, context.recorder()).run(List.of());
    return context.settle();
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
