package dev.staffetta.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.node.NodeStartException;
import dev.staffetta.node.TestCluster;
import dev.staffetta.node.TestNode;
import dev.staffetta.sharding.Feature;
import dev.staffetta.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * A cluster in this process, with the domain {@link TestNode#DOMAIN}, that counts the {@link Cost}
 * of commands. Background work can only add to a count, so the cheapest of several runs is taken.
 */
final class BudgetCluster implements AutoCloseable {
  private static final int REPLICAS = 3;
  private static final int MIN_RUNS = 2;
  private static final int MAX_RUNS = 10;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Comparator<Cost> CHEAPEST_FIRST =
      Comparator.comparingLong(Cost::entries).thenComparingLong(Cost::roundTrips);

  private final Path data;
  private final TestCluster cluster;
  private final List<String> table = new ArrayList<>();

  /** Prepares one run of a command, which is not counted. Its connections close after the run. */
  interface Preparation {
    Command prepare(Clients clients) throws Exception;
  }

  /** What is counted. */
  interface Command {
    void run() throws Exception;
  }

  private BudgetCluster(Path data, TestCluster cluster) {
    this.data = data;
    this.cluster = cluster;
  }

  /** Starts three nodes with default settings. */
  static BudgetCluster start(Path data) throws NodeStartException {
    return start(data, REPLICAS, "");
  }

  /** Starts four nodes with one partition; see {@link #nodeWithoutReplica}. */
  static BudgetCluster startWithSpareNode(Path data) throws NodeStartException {
    return start(data, REPLICAS + 1, "staffetta.store { partitions = 1, split.automatic = false }");
  }

  /** Starts a cluster, and waits until it has all its replicas and features. */
  static BudgetCluster start(Path data, int size, String settings) throws NodeStartException {
    ReplyCounter.install();
    try {
      BudgetCluster started = new BudgetCluster(data, TestCluster.start(data, size, settings));
      try {
        await().atMost(START_TIMEOUT).until(started::isComplete);
        TestNode.await(started.nodes().get(0).directory().addDomain(TestNode.DOMAIN));
      } catch (RuntimeException e) {
        started.close();
        throw e;
      }
      return started;
    } finally {
      ReplyCounter.uninstall();
    }
  }

  List<TestNode> nodes() {
    return cluster.nodes();
  }

  TestNode nodeWithoutReplica() {
    return nodes().stream().filter(node -> !node.store().hasReplica(0)).findFirst().orElseThrow();
  }

  /** Creates an account with {@link TestNode#PASSWORD}, and returns its address. */
  String addAccount(String localPart) {
    String address = localPart + "@" + TestNode.DOMAIN;
    nodes().get(0).addAccount(address, TestNode.PASSWORD);
    return address;
  }

  /** Connections for a test's setup, which the caller closes. */
  Clients clients() {
    return new Clients(nodes().get(0), data);
  }

  /** Asserts that a command keeps its budget on every node. */
  void assertBudget(String name, int roundTrips, int fsyncs, Preparation command) throws Exception {
    assertBudget(name, roundTrips, fsyncs, nodes(), command);
  }

  /** Asserts that a command keeps its budget on each of some nodes, and returns their costs. */
  List<Cost> assertBudget(
      String name, int roundTrips, int fsyncs, List<TestNode> nodes, Preparation command)
      throws Exception {
    List<Cost> costs = new ArrayList<>();
    for (TestNode node : nodes) {
      Cost cheapest = count(node, command);
      for (int runs = 1;
          runs < (cheapest.isWithin(roundTrips, fsyncs) ? MIN_RUNS : MAX_RUNS);
          runs++) {
        Cost next = count(node, command);
        cheapest = CHEAPEST_FIRST.compare(next, cheapest) < 0 ? next : cheapest;
      }
      costs.add(cheapest);
    }
    table.add("%-40s budget %d; %d, by node %s".formatted(name, roundTrips, fsyncs, costs));
    assertThat(costs)
        .as("round trips; fsyncs of %s, with a budget of %d; %d", name, roundTrips, fsyncs)
        .allMatch(cost -> cost.isWithin(roundTrips, fsyncs));
    return costs;
  }

  /** Prints the table of all commands, and stops the nodes. */
  @Override
  public void close() {
    System.out.println("Round trips; fsyncs\n" + String.join("\n", table));
    cluster.close();
  }

  private boolean isComplete() {
    return nodes().stream()
            .allMatch(node -> node.store().finalizedLevel() == Feature.highestLevel())
        && partitions()
            .allMatch(number -> sum(store -> store.hasVotingReplica(number) ? 1 : 0) == REPLICAS);
  }

  private Cost count(TestNode node, Preparation preparation) throws Exception {
    try (Clients clients = new Clients(node, data)) {
      Command command = preparation.prepare(clients);
      Cost before = totalsOnceIdle();
      command.run();
      return totals().minus(before);
    }
  }

  /** Lets the work that follows the preparation end, such as indexing. */
  private Cost totalsOnceIdle() {
    AtomicReference<Cost> last = new AtomicReference<>(totals());
    await()
        .atMost(Clients.TIMEOUT)
        .pollInterval(POLL_INTERVAL)
        .until(() -> last.getAndSet(totals()).equals(last.get()));
    return last.get();
  }

  private Cost totals() {
    return new Cost(
        ReplyCounter.replies(),
        sum(Store::leaderRequests),
        sum(Store::leadershipConfirmations),
        partitions().mapToLong(this::lastAppliedIndex).sum());
  }

  private long lastAppliedIndex(int partition) {
    return nodes().stream().mapToLong(node -> node.store().appliedIndex(partition)).max().orElse(0);
  }

  private IntStream partitions() {
    return IntStream.range(0, nodes().get(0).store().partitions());
  }

  private long sum(ToLongFunction<Store> counter) {
    return nodes().stream().map(TestNode::store).mapToLong(counter).sum();
  }
}
