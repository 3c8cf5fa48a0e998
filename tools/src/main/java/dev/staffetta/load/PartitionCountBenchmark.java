package dev.staffetta.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What the number of partitions costs on three nodes. One cluster for each number runs at the same
 * time, and they get the same mail in turns, so that variations of the machine's speed affect all
 * alike. A cluster cannot be suspended between its turns: its nodes would mark each other down.
 */
final class PartitionCountBenchmark {
  private static final int ROUNDS = 6;
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final List<Integer> CONNECTIONS = List.of(1, 20);
  private static final int BODY_BYTES = 4_000;

  /** A multiple of the usual numbers of partitions, so that none is idle. */
  private static final int ACCOUNTS = 36;

  /** The sums over one cluster's turns. */
  private record Totals(long messages, double seconds, long cpuMillis) {
    Totals plus(Totals more) {
      return new Totals(
          messages + more.messages, seconds + more.seconds, cpuMillis + more.cpuMillis);
    }

    double perSecond() {
      return messages / seconds;
    }

    double cpuMillisEach() {
      return (double) cpuMillis / messages;
    }
  }

  private final Path directory;
  private final String javaOptions;
  private final BiConsumer<String, String> out;
  private final Map<Integer, LoopbackCluster> clusters = new LinkedHashMap<>();

  PartitionCountBenchmark(Path directory, String javaOptions, BiConsumer<String, String> out) {
    this.directory = directory;
    // The JVM options that 'staffetta cluster' uses for three nodes on a small machine.
    this.javaOptions = javaOptions.isBlank() ? "-Xmx512m -XX:TieredStopAtLevel=1" : javaOptions;
    this.out = out;
  }

  /** Prints each number's figures, and their ratios to the last number's. */
  void run(List<Integer> counts, Duration warmUp) throws Exception {
    try {
      for (int count : counts) {
        LoopbackCluster cluster = new LoopbackCluster(directory.resolve("partitions-" + count));
        clusters.put(count, cluster);
        cluster.start(List.of("staffetta.store.partitions = " + count), javaOptions);
        cluster.awaitHealthy();
        cluster.addAccounts(target(cluster));
      }
      for (LoopbackCluster cluster : clusters.values()) {
        var unused = send(cluster, Collections.max(CONNECTIONS), warmUp);
      }
      for (int connections : CONNECTIONS) {
        compare(counts, connections);
      }
      measureIdle();
    } finally {
      for (LoopbackCluster cluster : clusters.values()) {
        cluster.close();
      }
    }
  }

  private void compare(List<Integer> counts, int connections) throws Exception {
    Map<Integer, Totals> totals = new HashMap<>();
    List<Integer> order = new ArrayList<>(counts);
    for (int round = 0; round < ROUNDS; round++) {
      for (int count : order) {
        totals.merge(count, send(clusters.get(count), connections, TURN), Totals::plus);
      }
      // Alternate the order, because both clusters are still warming up.
      Collections.reverse(order);
    }
    Totals base = totals.get(counts.get(counts.size() - 1));
    for (int count : counts) {
      Totals one = totals.get(count);
      out.accept(
          count + " partitions, 4 KB, " + connections + " connections",
          String.format(
              Locale.ROOT,
              "%.0f/s (%.2f)   CPU time %.2f ms each (%.2f)",
              one.perSecond(),
              one.perSecond() / base.perSecond(),
              one.cpuMillisEach(),
              one.cpuMillisEach() / base.cpuMillisEach()));
    }
  }

  private void measureIdle() throws InterruptedException {
    Thread.sleep(TURN.toMillis());
    Map<Integer, Long> before = new HashMap<>();
    clusters.forEach((count, cluster) -> before.put(count, cluster.processes().cpuMillis()));
    Thread.sleep(IDLE.toMillis());
    clusters.forEach(
        (count, cluster) ->
            out.accept(
                count + " partitions, idle, all nodes",
                (cluster.processes().cpuMillis() - before.get(count)) * 100 / IDLE.toMillis()
                    + " % of one core"));
  }

  private static Totals send(LoopbackCluster cluster, int connections, Duration time)
      throws Exception {
    long before = cluster.processes().cpuMillis();
    SmtpLoad.Measured measured =
        SmtpLoad.run(target(cluster), connections, ACCOUNTS, BODY_BYTES, time);
    return new Totals(
        measured.latencies().count(),
        measured.elapsed().toNanos() / 1e9,
        cluster.processes().cpuMillis() - before);
  }

  private static TargetServer target(LoopbackCluster cluster) {
    return new TargetServer(
        cluster.nodes().stream().map(node -> node.ports().smtp()).toList(),
        cluster.nodes().stream().map(node -> node.ports().imap()).toList(),
        TargetServer.numbered(ACCOUNTS),
        StaffettaServer.PASSWORD,
        false);
  }
}
