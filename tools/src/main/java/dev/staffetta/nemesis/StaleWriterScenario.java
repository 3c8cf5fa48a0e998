package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.Operation;
import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes a stale mailbox actor write after its successor has written. A leader is paused until it is
 * marked down and its partitions accept writes elsewhere. It resumes with its replicas connected
 * but its actors isolated. Then the second node is paused and the third is kept from winning
 * elections, so the first regains leadership with a quorum, and its old actors are asked to write.
 * Only the store's fencing can reject them.
 */
final class StaleWriterScenario implements Scenario {
  /** Delays the split brain resolver, so that an isolated node does not mark itself down. */
  private static final List<String> SETTINGS =
      List.of(
          ScenarioContext.NINE_PARTITIONS,
          "staffetta.cluster.failures.stable-after = 60s",
          "staffetta.cluster.rejoin-after = 60s");

  private static final int ACCOUNTS_IN_EACH = 3;

  /** Time for clients to log in, and for every actor to write. */
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  /** Time for an election, marking the node down, and starting its actors elsewhere. */
  private static final Duration WRITTEN_ELSEWHERE_WITHIN = Duration.ofSeconds(20);

  /** Time for the first node's replicas to catch up. */
  private static final Duration CATCHES_UP = Duration.ofMillis(1_500);

  /** Time for the first node to receive the second node's whole log. */
  private static final Duration MAKES_THE_MAJORITY = Duration.ofMillis(400);

  /** Time for an election, including a failed attempt by the third node. */
  private static final Duration ELECTED_WITHIN = Duration.ofSeconds(15);

  /** Time for the stale actors to write. */
  private static final Duration WRITES = Duration.ofSeconds(5);

  private static final int ANSWERS_WITHIN_SECONDS = 5;
  private static final int LOOK_AGAIN_MILLIS = 300;
  private static final int MILLIS_BETWEEN_WRITES = 200;
  private static final Duration JOINS_AGAIN_WITHIN = Duration.ofSeconds(30);

  private final ScenarioContext context;
  private final Random random;
  private final int rounds;
  private final Consumer<String> out;
  private boolean hasRegainedLeadership;

  /**
   * Starts a cluster of three nodes with some accounts in each partition.
   *
   * @param javaOptions extra JVM options for each node
   */
  StaleWriterScenario(
      Path directory, int rounds, long seed, String javaOptions, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.rounds = rounds;
    this.out = out;
    ProcessCluster cluster =
        new ProcessCluster(
            directory, ProcessCluster.JAVA_OPTIONS + " " + javaOptions, false, SETTINGS);
    this.context = ScenarioContext.set(cluster, 3, Accounts.inEachPartition(ACCOUNTS_IN_EACH), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    List<Violation> violations = List.of();
    for (int round = 1; round <= rounds && violations.isEmpty(); round++) {
      context.recorder().forgetReads();
      play(round);
      if (round == rounds && !hasRegainedLeadership) {
        complain(
            "all", "the paused node never led again, so no write was stale; run more --rounds");
      }
      violations = context.settle();
      out.accept(
          violations.isEmpty()
              ? "round " + round + ": all promises hold"
              : "round " + round + ": " + violations.size() + " VIOLATIONS");
    }
    return violations;
  }

  private void play(int round) throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    Map<Integer, Integer> leaders = cluster.leaders();
    // Node 1 is the oldest and runs the shard coordinator, so it must stay in the majority.
    List<Integer> eligible =
        leaders.values().stream().filter(node -> node != 1).distinct().sorted().toList();
    if (eligible.isEmpty()) {
      complain("all", "no node but the first leads anything");
      return;
    }
    int first = eligible.get(random.nextInt(eligible.size()));
    List<Integer> led = led(leaders, first);
    CountDownLatch told = new CountDownLatch(1);
    RoundContext roundContext = context.scene();
    long now = context.recorder().now();
    cluster.numbers().forEach(node -> context.disturbances().begin("node" + node, now));
    List<Integer> regained = new ArrayList<>();
    List<Integer> expected = new ArrayList<>(led);
    int second;
    long asked;
    try (ClientLoad load = new ClientLoad(roundContext, List.of(), 0, random)) {
      putWriters(load, first, led, told);
      Thread.sleep(WARM_UP.toMillis());
      cluster.cutActors(first);
      cluster.process(first).signal("STOP");
      awaitWrites(accounts(led));
      Map<Integer, Integer> meanwhile = cluster.leaders();
      second = mostOf(led, meanwhile);
      expected.retainAll(led(meanwhile, second));
      cluster.process(first).signal("CONT");
      Thread.sleep(CATCHES_UP.toMillis());
      int third = 6 - first - second;
      cluster.cutRequests(third, first);
      // Otherwise appends to the first node may be batched, and its shorter log would lose the
      // election.
      cluster.cutRequests(second, third);
      Thread.sleep(MAKES_THE_MAJORITY.toMillis());
      cluster.process(second).signal("STOP");
      regained.addAll(awaitLeads(first, expected));
      hasRegainedLeadership |= !regained.isEmpty();
      asked = context.recorder().now();
      told.countDown();
      Thread.sleep(WRITES.toMillis());
      cluster.process(second).signal("CONT");
      cluster.healLinks(true);
      cluster
          .awaitReady(ScenarioContext.HEALS_WITHIN)
          .forEach(name -> complain(name, "is not ready after " + ScenarioContext.HEALS_WITHIN));
      Thread.sleep(WARM_UP.toMillis());
      load.end();
    }
    long then = context.recorder().now() + JOINS_AGAIN_WITHIN.toNanos();
    cluster.numbers().forEach(node -> context.disturbances().end("node" + node, then));
    tell(round, first, second, led, regained, asked);
  }

  /** Waits until the other nodes acknowledge a new message in each mailbox. */
  private void awaitWrites(List<String> mailboxes) throws InterruptedException {
    long since = context.recorder().now();
    Set<String> missing = new TreeSet<>(mailboxes);
    while (!missing.isEmpty()
        && context.recorder().now() - since < WRITTEN_ELSEWHERE_WITHIN.toNanos()) {
      Thread.sleep(LOOK_AGAIN_MILLIS);
      for (Operation operation : context.recorder().history().operations()) {
        if (operation instanceof Delivery delivery
            && delivery.attempt().isDone()
            && delivery.attempt().span().began() > since) {
          delivery.folders().forEach(folder -> missing.remove(folder.account()));
        }
      }
    }
    if (!missing.isEmpty()) {
      complain("all", "nobody takes messages for " + missing + " though a majority is there");
    }
  }

  /** Waits until the node leads its former partitions or time runs out; returns those it leads. */
  private Set<Integer> awaitLeads(int node, List<Integer> before) throws IOException {
    long deadline = System.nanoTime() + ELECTED_WITHIN.toNanos();
    Set<Integer> again = new TreeSet<>();
    while (!again.containsAll(before) && System.nanoTime() < deadline) {
      again.addAll(
          context
              .cluster()
              .ledInItsOwnView(node)
              .completeOnTimeout(Set.of(), ANSWERS_WITHIN_SECONDS, TimeUnit.SECONDS)
              .exceptionally(noAnswer -> Set.of())
              .join());
      again.retainAll(before);
    }
    return again;
  }

  /**
   * For each mailbox, starts continuous writers on the other nodes and a one-shot writer on the
   * first. An actor stops after a rejected write, so that write must not come too early.
   */
  private void putWriters(ClientLoad load, int first, List<Integer> led, CountDownLatch told) {
    int late = 0;
    for (String account : accounts(led)) {
      for (NodeAddress address : context.cluster().addresses()) {
        if (address.name().equals("node" + first)) {
          load.appendLater(address, account, told, late++ * MILLIS_BETWEEN_WRITES, random);
        } else {
          load.append(address, account, random);
        }
      }
    }
  }

  /** The accounts in these partitions. */
  private List<String> accounts(List<Integer> partitions) {
    int all = context.accounts().size() / ACCOUNTS_IN_EACH;
    List<List<String>> accounts = AccountPartitioner.someInEach(all, ACCOUNTS_IN_EACH);
    return partitions.stream().flatMap(p -> accounts.get(p).stream()).toList();
  }

  /** The node that leads most of these partitions. */
  private static int mostOf(List<Integer> partitions, Map<Integer, Integer> leaders) {
    return leaders.values().stream()
        .distinct()
        .max(
            Comparator.comparingLong(
                node -> partitions.stream().filter(p -> node.equals(leaders.get(p))).count()))
        .orElse(1);
  }

  private static List<Integer> led(Map<Integer, Integer> leaders, int node) {
    return leaders.entrySet().stream()
        .filter(e -> e.getValue() == node)
        .map(Map.Entry::getKey)
        .toList();
  }

  private void tell(
      int round, int first, int second, List<Integer> led, List<Integer> regained, long asked) {
    List<Attempt> late =
        context.recorder().history().operations().stream()
            .map(operation -> operation.attempt())
            .filter(attempt -> attempt.span().began() > asked)
            .filter(attempt -> attempt.client().startsWith("late-"))
            .toList();
    out.accept(
        String.format(
            Locale.ROOT,
            "round %d: node%d, which led %s, was marked down, and led %s again when node%d was"
                + " stopped; of %d writes that its old actors were asked for, %d were acknowledged",
            round,
            first,
            led,
            List.copyOf(regained),
            second,
            late.size(),
            late.stream().filter(Attempt::isDone).count()));
  }

  private void complain(String node, String what) {
    context.recorder().complain("the nemesis", node, what);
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
