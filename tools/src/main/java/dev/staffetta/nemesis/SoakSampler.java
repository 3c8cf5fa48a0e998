package dev.staffetta.nemesis;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.load.Bystanders;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Measures the nodes of a soak: latency as one user on each sees it, and what the process holds.
 */
final class SoakSampler {
  private static final String REJOINED = "has rejoined after";

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final Random random;
  private final Map<Integer, Bystanders> users = new HashMap<>();
  private final Map<Integer, CpuReading> previous = new HashMap<>();
  private final long startNanos;

  private record CpuReading(long pid, long atNanos, Duration used) {}

  /** Creates the users. */
  SoakSampler(ScenarioContext context, long seed) throws IOException, InterruptedException {
    this.context = context;
    this.cluster = context.cluster();
    this.random = new Random(seed);
    context.importAccounts(cluster.numbers().stream().map(SoakSampler::account).toList());
    this.startNanos = context.recorder().now();
  }

  /** Runs the users for a time, and then empties their mailboxes. */
  void measureLatency(Duration time) throws IOException, InterruptedException {
    for (int node : cluster.numbers()) {
      RoundContext round = context.scene().withAccounts(List.of(account(node)));
      NodeAddress address = cluster.addresses().get(node - 1);
      users.put(node, new Bystanders(round, List.of(address), random));
    }
    Thread.sleep(time.toMillis());
    for (Bystanders user : users.values()) {
      user.close();
    }
    for (int node : cluster.numbers()) {
      try (ImapClient imap =
          new ImapClient(cluster.process(node).ports().imap(), RoundContext.REPLY_DEADLINE)) {
        imap.login(account(node), context.scene().password());
        imap.ok("SELECT INBOX");
        imap.ok("UID STORE 1:* +FLAGS.SILENT (\\Deleted)");
        imap.ok("EXPUNGE");
      }
    }
  }

  /**
   * Samples a node, with the latency that was measured last, and saves the details beside the logs.
   *
   * @param name of the sample, in file names
   * @param after what happened since the previous sample
   */
  SoakTrend.Sample sample(int node, String name, String after) throws IOException {
    ProcessSnapshot process = ProcessSnapshot.take(cluster.process(node).pid());
    process.save(cluster.directory(), "node" + node + "." + name);
    // The node's own, its member system, and one that a pending timeout may still refer to.
    if (process.actorSystems() > 3) {
      context
          .recorder()
          .complain(
              "the operator",
              "node" + node,
              process.actorSystems() + " actor systems are on the heap");
    }
    long now = context.recorder().now();
    TimeSpan always = new TimeSpan(0, now);
    return new SoakTrend.Sample(
        (now - startNanos) / 60e9,
        node,
        process.pid(),
        process.heapBytes() / 1e6,
        process.threads().size(),
        process.descriptors().size(),
        users.get(node).millis(50, always),
        users.get(node).millis(99, always),
        cpuPercent(node, new CpuReading(process.pid(), now, process.cpuTime())),
        cluster.countInLog(node, REJOINED),
        after);
  }

  /** A node's CPU use since the last reading; for a new process it includes the start-up. */
  private double cpuPercent(int node, CpuReading now) {
    CpuReading before = previous.getOrDefault(node, new CpuReading(now.pid(), 0, Duration.ZERO));
    previous.put(node, now);
    Duration used = before.pid() == now.pid() ? now.used().minus(before.used()) : now.used();
    return 100.0 * used.toNanos() / (now.atNanos() - before.atNanos());
  }

  private static String account(int node) {
    return "timed" + node + "@example.com";
  }
}
