package dev.staffetta.nemesis;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.nemesis.fault.Breakpoints;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.Fault;
import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.FaultPlan;
import dev.staffetta.nemesis.fault.Nemesis;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.SplitStep;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.nemesis.load.WritePauseProbe;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Splits a cluster's next partition and injects a {@link SplitFault}. Clients of all protocols on
 * every node meanwhile use two accounts of that partition: one that stays and one that moves.
 */
final class SplitInjector {
  private static final String CLUSTER_NAME = "nemesis";

  /** The cluster settings that the injector needs. */
  static final List<String> SETTINGS =
      List.of(
          "staffetta.store.cluster = " + CLUSTER_NAME, "staffetta.store.split.automatic = false");

  private static final Duration LIMIT = ScenarioContext.HEALS_WITHIN;
  private static final Duration STEP_REACHED_WITHIN = Duration.ofMinutes(1);

  /** Long enough for writes to queue, and well below the time after which they are sent again. */
  private static final Duration LEADER_DELAY = Duration.ofMillis(400);

  private static final Duration FOLLOWER_DELAY = Duration.ofSeconds(2);

  /** Until then a replica counts as catching up, and the log is kept for it beyond the budget. */
  private static final Duration COUNTS_AS_ABSENT = Duration.ofSeconds(33);

  /** Several times the log that the nemesis' clusters retain. */
  private static final int BALLAST_MEGABYTES = 24;

  /** Each probe has this many acknowledgements before the split, and again after it. */
  private static final int PROBE_MESSAGES = 10;

  /** What the probes saw from the request until the clean-up had ended. */
  record Result(Duration longestPause, int refusals) {}

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final ClusterAdmin admin;
  private final StoreAudit audit;
  private final Nemesis nemesis;
  private final Random random;
  private final Consumer<String> out;
  private final int initial;
  private int count;

  /** For a cluster that has not split yet, and whose nodes load {@link Breakpoints#javaOption}. */
  SplitInjector(ScenarioContext context, StoreAudit audit, Random random, Consumer<String> out)
      throws IOException, InterruptedException {
    this.context = context;
    this.cluster = context.cluster();
    this.admin = new ClusterAdmin(cluster);
    this.audit = audit;
    this.nemesis = new Nemesis(cluster, context.recorder(), context.disturbances(), audit);
    this.random = random;
    this.out = out;
    this.initial = admin.await(1, "it answers", LIMIT, status -> true).partitions().size();
    this.count = initial;
  }

  int partitions() {
    return count;
  }

  /** Creates the accounts that this many further splits need. */
  void prepare(int splits) throws IOException, InterruptedException {
    context.reserve(
        IntStream.range(count, count + splits)
            .mapToObj(this::accountsOf)
            .flatMap(List::stream)
            .distinct()
            .toList());
  }

  /** The accounts of the last split. */
  List<String> lastAccounts() {
    return accountsOf(count - 1);
  }

  /** Splits once, and returns when the cluster is healthy and has cleaned up. */
  Result split(SplitFault fault) throws IOException, InterruptedException {
    int child = count;
    ClusterStatus before = awaitSettled();
    List<String> accounts = accountsOf(child);
    List<NodeAddress> nodes = cluster.addresses();
    PartitionStatus parent = before.partitions().get(parentOf(child));
    // Their clients' requests cross the network, and they learn of the split later than the leader.
    List<NodeAddress> remote =
        nodes.stream()
            .filter(node -> nodes.size() == 1 || !node.name().equals(parent.leader()))
            .toList();
    RoundContext round = context.scene().withAccounts(accounts);
    try (ClientLoad load = new ClientLoad(round, nodes, 1, random)) {
      nodes.forEach(node -> load.useJmap(node, cluster.directory(), random));
      List<WritePauseProbe> probes =
          accounts.stream().map(account -> load.probe(any(remote), account, random)).toList();
      if (fault instanceof SplitFault.Slow) {
        remote.forEach(node -> load.append(node, accounts.get(1), random));
      }
      awaitAcknowledgements(probes);
      int refusedBefore = refusals(probes);
      long began = context.recorder().now();
      count++;
      audit.noteSplit(parentOf(child), child);
      String what = inject(fault, parent);
      var unused = awaitSettled();
      awaitAcknowledgements(probes);
      TimeSpan span = new TimeSpan(began, context.recorder().now());
      load.end();
      Result result =
          new Result(
              Collections.max(probes.stream().map(probe -> probe.longestPause(span)).toList()),
              refusals(probes) - refusedBefore);
      out.accept(
          String.format(
              Locale.ROOT,
              "partition %d into %d and %d, %s: healthy after %.1f s, writes paused %.2f s, %d refused",
              parentOf(child),
              parentOf(child),
              child,
              what,
              (span.ended() - span.began()) / 1e9,
              result.longestPause().toMillis() / 1e3,
              result.refusals()));
      return result;
    }
  }

  /** Injects the fault, and returns its description. */
  private String inject(SplitFault fault, PartitionStatus parent)
      throws IOException, InterruptedException {
    if (fault instanceof SplitFault.AtStep at) {
      return strikeAt(at, parent);
    } else if (fault instanceof SplitFault.Missed missed) {
      return missEntry(missed, parent);
    } else if (fault instanceof SplitFault.Rebuilt rebuilt) {
      return loseParent(rebuilt.step(), parent);
    } else if (fault instanceof SplitFault.Slow) {
      return applyLate(leader(parent));
    }
    admin.split(count, LIMIT);
    return "undisturbed";
  }

  /**
   * A node that learns of the split sends its open requests again, which would repair a write that
   * the parent took wrongly. So the others learn of it only after the leader has answered them.
   */
  private String applyLate(int leader) throws IOException, InterruptedException {
    List<Integer> others = cluster.numbers().stream().filter(node -> node != leader).toList();
    try (Breakpoints followers = new Breakpoints(cluster, SplitStep.APPLY, others)) {
      try (Breakpoints held = new Breakpoints(cluster, SplitStep.APPLY, List.of(leader))) {
        var unused = requestAndAwait(held, List.of(leader));
        Thread.sleep(LEADER_DELAY.toMillis());
      }
      Thread.sleep(FOLLOWER_DELAY.toMillis());
    }
    return "applied late";
  }

  private String strikeAt(SplitFault.AtStep at, PartitionStatus parent)
      throws IOException, InterruptedException {
    boolean hitsAll = at.kind() == FaultKind.POWER;
    List<Integer> candidates =
        at.step().isOnEveryReplica() && !hitsAll
            ? List.of(at.onLeader() ? leader(parent) : follower(parent, 0))
            : cluster.numbers();
    // The other replicas would hold the election by themselves.
    List<Integer> armed = at.step() == SplitStep.FIRST_ELECTION ? cluster.numbers() : candidates;
    try (Breakpoints held = new Breakpoints(cluster, at.step(), armed)) {
      int node = requestAndAwait(held, candidates);
      List<Integer> victims = hitsAll ? cluster.numbers() : List.of(node);
      FaultPlan plan = FaultPlan.against(victims, at.kind(), random);
      victims.forEach(victim -> audit.allowRebuild(victim, count - 1));
      nemesis.carryOut(plan, held::close);
      return String.format(
          Locale.ROOT,
          "at %s on %s for %.1f s %s",
          at.word(),
          hitsAll ? "all nodes" : node == leader(parent) ? "its leader" : "another node",
          plan.lasts().toMillis() / 1e3,
          plan.fault());
    }
  }

  private String missEntry(SplitFault.Missed missed, PartitionStatus parent)
      throws IOException, InterruptedException {
    int absent;
    try (Breakpoints held = new Breakpoints(cluster, SplitStep.PROPOSE, cluster.numbers())) {
      int proposer = requestAndAwait(held, cluster.numbers());
      absent = follower(parent, proposer);
      audit.allowRebuild(absent, count - 1);
      nemesis.carryOut(
          kill(absent),
          () -> {
            held.close();
            admin.await(proposer, "it has split", LIMIT, s -> s.partitions().size() == count);
            if (missed.isTruncated()) {
              Thread.sleep(COUNTS_AS_ABSENT.toMillis());
              writeBallast(context, proposer, lastAccounts().get(0), BALLAST_MEGABYTES, random);
            }
          });
    }
    var unused = awaitSettled();
    boolean hasApplied = cluster.countInLog(absent, "split, partition " + (count - 1) + " ") > 0;
    return "node%d misses the entry and %s"
        .formatted(absent, hasApplied ? "replays it" : "fetches both halves");
  }

  private String loseParent(SplitStep step, PartitionStatus parent)
      throws IOException, InterruptedException {
    int node = random.nextBoolean() ? leader(parent) : follower(parent, 0);
    Path replica = replica(cluster, node, parent.number()).root();
    audit.allowRebuild(node, parent.number());
    audit.allowRebuild(node, count - 1);
    try (Breakpoints held = new Breakpoints(cluster, step, List.of(node))) {
      var unused = requestAndAwait(held, List.of(node));
      nemesis.carryOut(kill(node), () -> deleteReplica(replica));
    }
    return "node" + node + " loses the parent at " + step.name().toLowerCase(Locale.ROOT);
  }

  /** Where a node of a cluster with {@link #SETTINGS} keeps a partition. */
  static ReplicaDirectory replica(ProcessCluster cluster, int node, int partition) {
    UUID group =
        UUID.nameUUIDFromBytes((CLUSTER_NAME + "/" + partition).getBytes(StandardCharsets.UTF_8));
    return new ReplicaDirectory(
        cluster.directory().resolve("node" + node + "/store/raft/" + group));
  }

  private static void deleteReplica(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new IOException("there is no replica in " + directory);
    }
    ReplicaDirectory.delete(directory);
  }

  /** Fills an account's log with mail that is removed again, in a folder that nobody reads. */
  static void writeBallast(
      ScenarioContext context, int node, String account, int megabytes, Random random)
      throws IOException {
    int port = context.cluster().process(node).ports().imap();
    try (ImapClient imap = new ImapClient(port, RoundContext.REPLY_DEADLINE)) {
      imap.login(account, context.scene().password());
      // A failed attempt may have left it.
      imap.command("CREATE Ballast");
      for (int i = 0; i < megabytes; i++) {
        imap.append("Ballast", "", RealisticMail.message(random, 1 << 20));
      }
      imap.ok("DELETE Ballast");
    }
  }

  private int requestAndAwait(Breakpoints held, List<Integer> nodes)
      throws IOException, InterruptedException {
    admin.split(count, LIMIT);
    return held.awaitFirst(nodes, STEP_REACHED_WITHIN);
  }

  /** Until every node knows all partitions, and they are healthy. */
  private ClusterStatus awaitSettled() throws IOException, InterruptedException {
    int replicas = Math.min(3, cluster.numbers().size());
    List<ClusterStatus> seen = new ArrayList<>();
    for (int node : cluster.numbers()) {
      seen.add(
          admin.await(
              node,
              count + " partitions are healthy",
              LIMIT,
              status ->
                  status.partitions().size() == count && ClusterAdmin.isSettled(status, replicas)));
    }
    return seen.get(seen.size() - 1);
  }

  private static void awaitAcknowledgements(List<WritePauseProbe> probes)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    List<Integer> before = probes.stream().map(WritePauseProbe::acknowledged).toList();
    for (int i = 0; i < probes.size(); i++) {
      while (probes.get(i).acknowledged() < before.get(i) + PROBE_MESSAGES) {
        if (System.nanoTime() > deadline) {
          throw new IOException("an account has taken no mail for " + LIMIT);
        }
        Thread.sleep(50);
      }
    }
  }

  private static int refusals(List<WritePauseProbe> probes) {
    return probes.stream().mapToInt(WritePauseProbe::refusals).sum();
  }

  /** The account that stays in the parent, and the one that moves to this child. */
  private List<String> accountsOf(int child) {
    return List.of(
        AccountPartitioner.stayingIn(parentOf(child), initial),
        AccountPartitioner.stayingIn(child, initial));
  }

  /** Linear hashing: partitions split in order, and each round doubles their number. */
  private int parentOf(int child) {
    return child - initial * Integer.highestOneBit(child / initial);
  }

  private static FaultPlan kill(int node) {
    return new FaultPlan(new Fault.Kill(List.of(node)), Duration.ZERO, Duration.ofSeconds(1));
  }

  static int leader(PartitionStatus partition) {
    return number(partition.leader());
  }

  private int follower(PartitionStatus partition, int except) {
    return any(
        partition.replicas().stream()
            .map(replica -> number(replica.node()))
            .filter(node -> node != except)
            .filter(node -> node != leader(partition) || partition.replicas().size() == 1)
            .toList());
  }

  private static int number(String node) {
    return Integer.parseInt(node.substring("node".length()));
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
