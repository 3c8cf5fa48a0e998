package dev.staffetta.nemesis.relay;

import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Kills the nodes of a cluster of its own while a {@link RelayLoad} runs. */
public final class RelayRun implements AutoCloseable {
  private static final Duration HEALS_WITHIN = Duration.ofMinutes(4);
  private static final int MAX_DOWN_MILLIS = 5_000;

  private final RelayPlan plan;
  private final Consumer<String> out;
  private final Random random;
  private final RelayLoad load;
  private final ProcessCluster cluster;

  /**
   * Starts the destinations.
   *
   * @param directory the data directory, absolute
   * @param javaOptions extra JVM options for each node
   * @param out receives progress and results
   */
  public RelayRun(Path directory, RelayPlan plan, String javaOptions, Consumer<String> out)
      throws IOException, InterruptedException {
    this.plan = plan;
    this.out = out;
    this.random = new Random(plan.seed());
    this.load = new RelayLoad(plan, out);
    this.cluster =
        new ProcessCluster(
            directory, ProcessCluster.JAVA_OPTIONS + " " + javaOptions, false, load.settings());
  }

  /** Returns the violations. */
  public List<String> run() throws IOException, InterruptedException {
    cluster.add(IntStream.rangeClosed(1, plan.nodes()).toArray());
    cluster.awaitReady(HEALS_WITHIN);
    cluster.administer(HEALS_WITHIN, out, "", "domain", "add", "example.com");
    load.start(cluster, plan.messages());
    long began = System.nanoTime();
    for (int kill = 1; kill <= plan.kills(); kill++) {
      long due = began + plan.killEvery().multipliedBy(kill).toNanos();
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      kill(kill);
    }
    List<String> violations = new ArrayList<>(load.finish());
    StoreCheck.run(cluster, out)
        .forEach(
            violation -> {
              out.accept(violation.toString());
              violations.add(violation.toString());
            });
    return violations;
  }

  private void kill(int number) throws IOException, InterruptedException {
    int victim = cluster.numbers().get(random.nextInt(cluster.numbers().size()));
    int down = 100 + random.nextInt(MAX_DOWN_MILLIS);
    load.noteKill();
    cluster.process(victim).kill();
    out.accept(
        String.format(
            Locale.ROOT,
            "kill %d: node%d, started again after %.1f s",
            number,
            victim,
            down / 1e3));
    Thread.sleep(down);
    cluster.process(victim).launch();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    try (load) {
      cluster.close();
    }
  }
}
