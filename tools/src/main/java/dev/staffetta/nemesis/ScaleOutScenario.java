package dev.staffetta.nemesis;

import com.google.errorprone.annotations.FormatMethod;
import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.ClusterStatus.NodeStatus;
import dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.fault.VolumeSizes;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.BulkMail;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Release 6960ab24 creates a cluster with nine partitions. It is upgraded and filled with realistic
 * mail, grows under load to 18 partitions and to five nodes in three zones, and then loses a zone.
 * Every message is read back.
 */
final class ScaleOutScenario implements Scenario {
  private static final int PARTITIONS = 18;

  /** The zone of each node, starting with node 1. */
  private static final List<String> ZONES = List.of("a", "b", "c", "a", "b");

  /** Zone a, which has the first seed and the most nodes. */
  private static final List<Integer> LOST_ZONE = List.of(1, 4);

  /** The previous release writes only 1/N of the mail, since it is several times slower. */
  private static final int PREVIOUS_RELEASE_SHARE = 25;

  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final Duration STABLE_FOR = Duration.ofSeconds(6);
  private static final Duration LOAD_WITHOUT_ZONE = Duration.ofSeconds(10);
  private static final String APPLIED_BYTES = "staffetta_store_applied_bytes_total";
  private static final String MIGRATION_ENDS = "all message bodies are in volumes";

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final ClusterAdmin admin;
  private final long bytes;
  private final Random random;
  private final Consumer<String> out;
  private final long startNanos = System.nanoTime();

  /**
   * @param nodes how many the previous release runs on, 1 to 3
   */
  ScaleOutScenario(
      Path directory, int nodes, int accounts, double gigabytes, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.bytes = (long) (gigabytes * 1e9);
    this.random = new Random(seed);
    this.out = out;
    this.cluster =
        ProcessCluster.of(
            PreviousRelease.build(PreviousRelease.BEFORE_VOLUMES, out),
            directory,
            ProcessCluster.DEFAULT_LOG_SIZES);
    this.admin = new ClusterAdmin(cluster);
    this.context =
        ScenarioContext.set(
            cluster, Math.min(nodes, 3), ScenarioContext.Accounts.numbered(accounts), out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    List<String> accounts = AccountPartitioner.oneInEach("bulk", PARTITIONS);
    context.importAccounts(accounts);
    BulkMail mail = new BulkMail(context.scene().withAccounts(accounts), this::leaderOf);
    mail.fill(bytes / PREVIOUS_RELEASE_SHARE, random.nextLong());
    print(
        "the previous release, on %d nodes with %d partitions, has stored %d MB",
        cluster.numbers().size(), cluster.members().size(), mail.bytes() / 1_000_000);
    upgrade();
    mail.fill(bytes - mail.bytes(), random.nextLong());
    print(
        "this version has filled it to %d MB, %d messages",
        mail.bytes() / 1_000_000, mail.messages());
    awaitMigration();
    growTo(3, node -> {});
    split();
    try (ClientLoad load = new ClientLoad(context.scene(), cluster.addresses(), 1, random)) {
      growTo(ZONES.size(), node -> load.join(node, random));
      loseZone();
      load.end();
    }
    mail.verify();
    print("%d messages are read back from the other two zones", mail.messages());
    return context.settle();
  }

  /** All nodes at once, since the releases are too far apart to mix. Each gets its zone. */
  private void upgrade() throws IOException, InterruptedException {
    cluster.installThisVersion();
    for (int node = 1; node <= ZONES.size(); node++) {
      cluster.configure(node, "staffetta.node.zone = " + ZONES.get(node - 1));
      cluster.configure(node, "staffetta.store.split.automatic = false");
      // Five nodes that copy replicas under load saturate a small machine, and stall for seconds.
      cluster.configure(node, "staffetta.cluster.failures.acceptable-pause = 10s");
    }
    for (int node : cluster.numbers()) {
      ServerProcess process = cluster.process(node);
      process.signal("TERM");
      if (!process.awaitEnd(Duration.ofMinutes(1))) {
        throw new IOException(process.name() + " has not stopped a minute after SIGTERM");
      }
    }
    for (int node : cluster.numbers()) {
      cluster.process(node).launch();
    }
    for (int node : cluster.numbers()) {
      cluster.process(node).awaitGreeting();
      int replicas = cluster.numbers().size();
      admin.await(node, "it is healthy", LIMIT, s -> ClusterAdmin.isSettled(s, replicas));
    }
    admin.finalizeUpgrade(LIMIT);
    print("upgraded");
  }

  /** Otherwise the migration's volume writes would be attributed to the splits. */
  private void awaitMigration() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    int partitions = cluster.members().size();
    for (int node : cluster.numbers()) {
      while (cluster.countInLog(node, MIGRATION_ENDS) < partitions) {
        if (System.nanoTime() > deadline) {
          throw new IOException("node" + node + " has not moved the old mail to volumes");
        }
        Thread.sleep(500);
      }
    }
  }

  private void split() throws IOException, InterruptedException {
    SplitInjector injector =
        new SplitInjector(
            context, new StoreAudit(cluster, context.recorder()), random, this::print);
    injector.prepare(PARTITIONS - injector.partitions());
    long appliedBefore = appliedBytes();
    VolumeSizes sizes = VolumeSizes.of(cluster);
    long stored = sizes.totalBytes();
    long written = 0;
    List<Duration> pauses = new ArrayList<>();
    while (injector.partitions() < PARTITIONS) {
      pauses.add(injector.split(new SplitFault.None()).longestPause());
      VolumeSizes now = VolumeSizes.of(cluster);
      written += now.bytesWrittenSince(sizes);
      sizes = now;
    }
    long applied = appliedBytes() - appliedBefore;
    print(
        "longest pause %.2f s; all volumes had %d MB, and %d MB were written to them during the splits, for %d MB of new log entries",
        Collections.max(pauses).toMillis() / 1e3,
        stored / 1_000_000,
        written / 1_000_000,
        applied / 1_000_000);
    if (written > applied) {
      complain("the splits have copied messages: more was written to volumes than to the logs");
    }
  }

  private long appliedBytes() throws IOException {
    long sum = 0;
    for (int node : cluster.numbers()) {
      sum += (long) cluster.process(node).metric(APPLIED_BYTES);
    }
    return sum;
  }

  private void growTo(int nodes, Consumer<NodeAddress> onReady)
      throws IOException, InterruptedException {
    int before = cluster.numbers().size();
    if (before >= nodes) {
      return;
    }
    cluster.add(IntStream.rangeClosed(before + 1, nodes).toArray());
    cluster.awaitReady(LIMIT).forEach(name -> complain(name + " is not ready"));
    cluster.addresses().subList(before, nodes).forEach(onReady);
    AtomicLong busyNanos = new AtomicLong(System.nanoTime());
    ClusterStatus status =
        admin.await(
            1,
            nodes + " nodes are balanced",
            LIMIT,
            now -> {
              if (!ClusterAdmin.isSettled(now, 3)
                  || now.nodes().stream().anyMatch(node -> node.replicas() == 0)) {
                busyNanos.set(System.nanoTime());
              }
              return System.nanoTime() - busyNanos.get() > STABLE_FOR.toNanos();
            });
    print("grown to %d nodes", nodes);
    printBalance(status);
    for (PartitionStatus partition : status.partitions()) {
      if (partition.replicas().stream().map(r -> zoneOf(r.node())).distinct().count() < 3) {
        complain("partition " + partition.number() + " is not in three zones");
      }
    }
  }

  private void printBalance(ClusterStatus status) {
    for (NodeStatus node : status.nodes()) {
      double zoneMean =
          status.nodes().stream()
              .filter(other -> zoneOf(other.name()).equals(zoneOf(node.name())))
              .mapToLong(NodeStatus::bytes)
              .average()
              .orElseThrow();
      print(
          "  %s in zone %s: %d replicas, %d leaderships, %d MB, %+.1f %% against its zone's mean",
          node.name(),
          zoneOf(node.name()),
          node.replicas(),
          node.leads(),
          node.bytes() / 1_000_000,
          100 * (node.bytes() / zoneMean - 1));
    }
  }

  private void loseZone() throws IOException, InterruptedException {
    for (int node : LOST_ZONE) {
      context.disturbances().begin("node" + node, context.recorder().now());
    }
    long began = System.nanoTime();
    for (int node : LOST_ZONE) {
      cluster.remove(node);
    }
    admin.await(
        2,
        "every partition has a leader in another zone",
        LIMIT,
        status ->
            status.partitions().stream()
                .allMatch(p -> p.leader().startsWith("node") && !zoneOf(p.leader()).equals("a")));
    double seconds = (System.nanoTime() - began) / 1e9;
    long before = context.recorder().acknowledged();
    Thread.sleep(LOAD_WITHOUT_ZONE.toMillis());
    long acknowledged = context.recorder().acknowledged() - before;
    print(
        "zone a is killed: all partitions have leaders after %.1f s; %d writes in the next %d s",
        seconds, acknowledged, LOAD_WITHOUT_ZONE.toSeconds());
    if (acknowledged == 0) {
      complain("nothing is acknowledged without zone a");
    }
  }

  /** The leader of an account's partition. Any node would do, but this one saves a network hop. */
  private NodeAddress leaderOf(String account) throws InterruptedException {
    Map<Integer, Integer> leaders = cluster.leaders();
    int partitions = leaders.size() > PARTITIONS / 2 ? PARTITIONS : PARTITIONS / 2;
    String name = "node" + leaders.getOrDefault(AccountPartitioner.of(account, partitions), 0);
    List<NodeAddress> nodes = cluster.addresses();
    return nodes.stream().filter(node -> node.name().equals(name)).findAny().orElse(nodes.get(0));
  }

  private static String zoneOf(String node) {
    return ZONES.get(Integer.parseInt(node.substring("node".length())) - 1);
  }

  private void complain(String what) {
    context.recorder().complain("the operator", "all", what);
  }

  private void print(String line) {
    out.accept(
        String.format(Locale.ROOT, "%4.0f s  %s", (System.nanoTime() - startNanos) / 1e9, line));
  }

  @FormatMethod
  private void print(String format, Object... values) {
    print(String.format(Locale.ROOT, format, values));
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
