package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.Fault;
import dev.staffetta.nemesis.fault.FaultPlan;
import dev.staffetta.nemesis.fault.Nemesis;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.NetworkPartitionPeriod;
import dev.staffetta.nemesis.history.Operation;
import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Isolates a leader while clients on both sides write to its partitions. In every second round it
 * is also paused during the election, and resumes with writes pending. No write sent to the
 * isolated node may be acknowledged, or be visible after the network heals.
 */
final class SplitBrainScenario implements Scenario {
  private static final Duration PEACE = Duration.ofSeconds(3);

  /** Longer than a write waits before it is refused, so that refusals are seen. */
  private static final Duration CUT = Duration.ofSeconds(20);

  /** Longer than an election and the start of entities elsewhere take. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  private static final int LATE_WRITES = 40;
  private static final int MILLIS_TO_FIRST = 600;
  private static final int MILLIS_BETWEEN = 200;
  private static final int MILLIS_BETWEEN_QUESTIONS = 100;

  private final ScenarioContext context;
  private final List<String> accounts;
  private final Random random;
  private final int rounds;
  private final Consumer<String> out;

  /**
   * Starts a cluster with an account in each partition.
   *
   * @param javaOptions extra JVM options for each node
   */
  SplitBrainScenario(
      Path directory, int nodes, int rounds, long seed, String javaOptions, Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.rounds = rounds;
    this.out = out;
    ProcessCluster cluster =
        new ProcessCluster(
            directory,
            ProcessCluster.JAVA_OPTIONS + " " + javaOptions,
            false,
            List.of(ScenarioContext.NINE_PARTITIONS));
    this.context = ScenarioContext.set(cluster, nodes, Accounts.inEachPartition(1), out);
    this.accounts = context.accounts();
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    List<Violation> violations = List.of();
    for (int round = 1; round <= rounds && violations.isEmpty(); round++) {
      context.recorder().forgetReads();
      play(round);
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
    List<Integer> leading = leaders.values().stream().distinct().sorted().toList();
    if (leading.isEmpty()) {
      complain("all", "no node says who leads");
      return;
    }
    int victim = leading.get(random.nextInt(leading.size()));
    List<Integer> led = new ArrayList<>();
    leaders.forEach(
        (partition, leader) -> led.addAll(leader == victim ? List.of(partition) : List.of()));
    boolean standsStill = round % 2 == 0;
    Fault fault =
        standsStill
            ? new Fault.Strand(List.of(victim), PAUSE, true)
            : new Fault.Isolate(List.of(victim), true, true);
    Nemesis nemesis = new Nemesis(cluster, context.recorder(), context.disturbances());
    RoundContext roundContext = context.scene();
    Beliefs beliefs = new Beliefs(victim);
    CountDownLatch isCut = new CountDownLatch(1);
    long believedUntil;
    try (ClientLoad load = new ClientLoad(roundContext, cluster.addresses(), 1, random)) {
      putWriters(load, victim, led, isCut);
      Thread.sleep(PEACE.toMillis());
      beliefs.begin();
      isCut.countDown();
      nemesis.carryOut(new FaultPlan(fault, Duration.ZERO, CUT));
      believedUntil = beliefs.end();
      nemesis.expectAllReady(ScenarioContext.HEALS_WITHIN);
      Thread.sleep(PEACE.toMillis());
      load.end();
    }
    tell(round, victim, led, standsStill, believedUntil);
  }

  /**
   * For each partition that the victim leads, starts a continuous writer on every node, and
   * one-shot writers on the victim at various delays after its isolation.
   */
  private void putWriters(ClientLoad load, int victim, List<Integer> led, CountDownLatch isCut) {
    for (NodeAddress address : context.cluster().addresses()) {
      boolean isVictim = address.name().equals("node" + victim);
      for (int partition : led) {
        load.append(address, accounts.get(partition), random);
      }
      for (int i = 0; isVictim && i < LATE_WRITES; i++) {
        String account = accounts.get(led.get(i % led.size()));
        load.appendLater(address, account, isCut, MILLIS_TO_FIRST + i * MILLIS_BETWEEN, random);
      }
    }
  }

  private void tell(
      int round, int victim, List<Integer> led, boolean stoodStill, long believedUntil) {
    List<NetworkPartitionPeriod> isolations = context.recorder().history().isolations();
    NetworkPartitionPeriod isolation = isolations.get(isolations.size() - 1);
    int tried = 0;
    int acknowledged = 0;
    Map<String, Long> elsewhere = new TreeMap<>();
    for (Operation operation : context.recorder().history().operations()) {
      Attempt attempt = operation.attempt();
      if (isolation.holds(attempt)) {
        tried++;
        acknowledged += attempt.isDone() ? 1 : 0;
      } else if (attempt.isDone()
          && operation instanceof Delivery delivery
          && attempt.span().began() > isolation.span().began()
          && !isolation.nodes().contains(attempt.node())) {
        delivery
            .folders()
            .forEach(
                f ->
                    elsewhere.merge(f.account(), attempt.span().ended(), (a, b) -> Math.min(a, b)));
      }
    }
    OptionalLong slowest =
        led.stream()
            .mapToLong(p -> elsewhere.getOrDefault(accounts.get(p), isolation.span().ended()))
            .max();
    long believed = believedUntil - isolation.span().began();
    out.accept(
        String.format(
            Locale.ROOT,
            "round %d: node%d, which led %s, was cut off for %.1f s%s, and said for %.1f s of them that"
                + " it leads; %d changes were asked of it and answered meanwhile, %d acknowledged;"
                + " elsewhere each of its mailboxes took a new message within %.1f s",
            round,
            victim,
            led,
            (isolation.span().ended() - isolation.span().began()) / 1e9,
            stoodStill ? " and stood still for the first " + PAUSE.toSeconds() : "",
            Math.max(0, believed) / 1e9,
            tried,
            acknowledged,
            (slowest.orElse(isolation.span().began()) - isolation.span().began()) / 1e9));
    // A node that resumes after a long pause may step down before it reports its leadership.
    if (tried == 0 || (believed < 0 && !stoodStill)) {
      complain("node" + victim, "it did not believe that it leads, or was not asked for anything");
    }
  }

  private void complain(String node, String what) {
    context.recorder().complain("the nemesis", node, what);
  }

  /** Polls a node to find when it last claimed leadership. */
  private final class Beliefs {
    private final int node;
    private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong lastSeen = new AtomicLong();

    Beliefs(int node) {
      this.node = node;
    }

    void begin() {
      var unused =
          poller.scheduleAtFixedRate(this::ask, 0, MILLIS_BETWEEN_QUESTIONS, TimeUnit.MILLISECONDS);
    }

    private void ask() {
      long asked = context.recorder().now();
      try {
        var unused =
            context
                .cluster()
                .ledInItsOwnView(node)
                .thenAccept(led -> lastSeen.accumulateAndGet(led.isEmpty() ? 0 : asked, Math::max));
      } catch (IOException noToken) {
        throw new UncheckedIOException(noToken);
      }
    }

    /** Stops polling, and returns the time of the last claim by the recorder's clock. */
    long end() {
      poller.shutdownNow();
      return lastSeen.get();
    }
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
