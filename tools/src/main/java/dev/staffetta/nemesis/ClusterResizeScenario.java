package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Grows a cluster from one node to three and to five and takes it back to three, with clients on
 * every node all the time: nothing may be lost, and no session may end but on the nodes that leave.
 */
final class ClusterResizeScenario implements Scenario {
  private static final Duration EACH_STEP = Duration.ofMinutes(3);
  private static final int MILLIS_BETWEEN_STEPS = 10_000;
  private static final int MAX_REPLICAS = 3;

  private final ScenarioContext context;
  private final Random random;
  private final Consumer<String> out;

  ClusterResizeScenario(Path directory, int accounts, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.out = out;
    ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.JAVA_OPTIONS, false);
    this.context = ScenarioContext.set(cluster, 1, Accounts.numbered(accounts), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    try (ClientLoad load = new ClientLoad(context.scene(), cluster.addresses(), 1, random)) {
      Thread.sleep(MILLIS_BETWEEN_STEPS);
      grow(load, 2, 3);
      Thread.sleep(MILLIS_BETWEEN_STEPS);
      grow(load, 4, 5);
      Thread.sleep(MILLIS_BETWEEN_STEPS);
      leave(5);
      leave(4);
      Thread.sleep(MILLIS_BETWEEN_STEPS);
      load.end();
    }
    return context.settle();
  }

  private void grow(ClientLoad load, int... numbers) throws IOException, InterruptedException {
    long began = System.nanoTime();
    ProcessCluster cluster = context.cluster();
    cluster.add(numbers);
    cluster
        .awaitReady(EACH_STEP)
        .forEach(name -> complain(name, "is not ready " + EACH_STEP + " after it joined"));
    for (NodeAddress address : cluster.addresses()) {
      if (IntStream.of(numbers).anyMatch(n -> address.name().equals("node" + n))) {
        load.join(address, random);
      }
    }
    int nodes = cluster.numbers().size();
    awaitReplicas("growing to " + nodes + " nodes", began);
  }

  private void leave(int number) throws IOException, InterruptedException {
    long began = System.nanoTime();
    String name = "node" + number;
    context.disturbances().begin(name, context.recorder().now());
    out.accept(context.cluster().process(1).administer("", "node", "remove", name).strip());
    long deadline = began + EACH_STEP.toNanos();
    while (replicas().containsKey(name) && System.nanoTime() < deadline) {
      Thread.sleep(500);
    }
    if (replicas().containsKey(name)) {
      complain(name, "still has replicas " + EACH_STEP + " after it was to leave: " + replicas());
    }
    context.cluster().remove(number);
    awaitReplicas("going to " + context.cluster().numbers().size() + " nodes", began);
  }

  /** Waits until every partition has as many replicas as it should, evenly over all nodes. */
  private void awaitReplicas(String what, long began) throws InterruptedException {
    int nodes = context.cluster().numbers().size();
    long deadline = began + EACH_STEP.toNanos();
    while (!isEven(nodes) && System.nanoTime() < deadline) {
      Thread.sleep(500);
    }
    if (!isEven(nodes)) {
      complain("all", what + ": replicas are not even after " + EACH_STEP);
    }
    out.accept(
        String.format(
            Locale.ROOT,
            "%s: %.1f s; replicas %s, leaders %s, %d acknowledged so far",
            what,
            (System.nanoTime() - began) / 1e9,
            replicas(),
            leads(),
            context.recorder().acknowledged()));
  }

  private boolean isEven(int nodes) throws InterruptedException {
    Map<String, Integer> replicas = replicas();
    int all = replicas.values().stream().mapToInt(Integer::intValue).sum();
    int partitions = context.cluster().members().size();
    int additional = nodes >= 5 ? 5 - MAX_REPLICAS : 0; // Those of partition 0.
    return partitions > 0
        && replicas.size() == nodes
        && all == partitions * Math.min(nodes, MAX_REPLICAS) + additional
        && spread(replicas) <= 1
        && leads().size() == nodes
        && spread(leads()) <= 1;
  }

  private static int spread(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).max().orElse(0)
        - counts.values().stream().mapToInt(Integer::intValue).min().orElse(0);
  }

  /** How many replicas each node has. */
  private Map<String, Integer> replicas() throws InterruptedException {
    return context.cluster().members().values().stream()
        .flatMap(List::stream)
        .collect(Collectors.toMap(name -> name, name -> 1, Integer::sum, TreeMap::new));
  }

  /** The number of partitions that each node leads. */
  private Map<String, Integer> leads() throws InterruptedException {
    return context.cluster().leaders().values().stream()
        .collect(Collectors.toMap(n -> "node" + n, n -> 1, Integer::sum, TreeMap::new));
  }

  private void complain(String node, String what) {
    context.recorder().complain("the administrator", node, what);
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
