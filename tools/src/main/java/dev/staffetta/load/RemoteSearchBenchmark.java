package dev.staffetta.load;

import com.google.common.math.Quantiles;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/**
 * Compares IMAP on a node without the account's replica with the same on its leader, in turns. The
 * header cache is off, so that each command costs what its first use does.
 */
record RemoteSearchBenchmark(Path data, String javaOptions, BiConsumer<String, String> print) {
  private static final String ACCOUNT = BenchmarkAccounts.READER;
  private static final int MIN_TURNS = 3;
  private static final List<String> COMMANDS =
      List.of(
          "SEARCH BODY invoice",
          "SEARCH BODY \"invoice tomorrow\"",
          "SEARCH FROM person17",
          "SEARCH HEADER X-Priority 3",
          "SORT (REVERSE DATE) UTF-8 ALL",
          "THREAD REFERENCES UTF-8 ALL",
          "FETCH 1:* (FLAGS ENVELOPE BODYSTRUCTURE)",
          "FETCH 1:* BODY.PEEK[HEADER.FIELDS (From To Cc Subject Date Message-ID References)]",
          "FETCH 1:* BODY.PEEK[HEADER]",
          "FETCH 1:* BODY.PEEK[]");

  /** Both durations are for all commands together. */
  void run(int messages, Duration warmUp, Duration duration) throws Exception {
    try (LoopbackCluster cluster = new LoopbackCluster(data, 4, ServerProcess.repository())) {
      cluster.start(
          List.of(
              "staffetta.store.partitions = 1",
              "staffetta.node.warm-up = false",
              "staffetta.store.split.automatic = false",
              "staffetta.store.contents.header-cache-bytes = 0"),
          javaOptions);
      cluster.awaitHealthy();
      ServerProcess leader = nodeWith(cluster, "staffetta_store_partitions_led", 1);
      TargetServer target =
          new TargetServer(
              List.of(),
              List.of(leader.ports().imap()),
              List.of(ACCOUNT),
              StaffettaServer.PASSWORD,
              false);
      cluster.addAccounts(target);
      ImapLoad.fill(target, ACCOUNT, messages, 16, ReceivedMailGenerator::numbered);
      ServerProcess other = nodeWith(cluster, "staffetta_store_replicas", 0);
      try (LightweightImapClient local = examine(leader);
          LightweightImapClient remote = examine(other)) {
        // The first search starts the indexing.
        local.ok(COMMANDS.get(0));
        cluster.processes().awaitRest();
        for (String command : COMMANDS) {
          compare(local, remote, other, command, warmUp);
        }
        for (String command : COMMANDS) {
          print.accept(command, compare(local, remote, other, command, duration));
        }
      }
    }
  }

  private static String compare(
      LightweightImapClient local,
      LightweightImapClient remote,
      ServerProcess other,
      String command,
      Duration duration)
      throws IOException {
    String queriesMetric = "staffetta_replica_queries_total{result=\"answered\"}";
    String bytesMetric = "staffetta_replica_query_bytes_total";
    double queries = other.metric(queriesMetric);
    double bytes = other.metric(bytesMetric);
    List<Double> localMillis = new ArrayList<>();
    List<Double> remoteMillis = new ArrayList<>();
    long end = System.nanoTime() + duration.toNanos() / COMMANDS.size();
    while (localMillis.size() < MIN_TURNS || System.nanoTime() - end < 0) {
      localMillis.add(millis(local, command));
      remoteMillis.add(millis(remote, command));
    }
    double here = Quantiles.median().compute(localMillis);
    double there = Quantiles.median().compute(remoteMillis);
    return String.format(
        Locale.ROOT,
        "p50 local %.1f ms, remote %.1f ms, ratio %.2f; %.0f round trips, %,.0f KB",
        here,
        there,
        there / here,
        (other.metric(queriesMetric) - queries) / remoteMillis.size(),
        (other.metric(bytesMetric) - bytes) / remoteMillis.size() / 1000);
  }

  private static double millis(LightweightImapClient imap, String command) throws IOException {
    long start = System.nanoTime();
    imap.ok(command);
    return (System.nanoTime() - start) / 1e6;
  }

  private static LightweightImapClient examine(ServerProcess node) throws IOException {
    LightweightImapClient imap =
        new LightweightImapClient(node.ports().imap(), ComparedServer.REPLY_TIMEOUT);
    imap.ok("LOGIN " + ACCOUNT + " " + StaffettaServer.PASSWORD);
    imap.ok("EXAMINE INBOX");
    return imap;
  }

  private static ServerProcess nodeWith(LoopbackCluster cluster, String metric, int value)
      throws IOException {
    for (ServerProcess node : cluster.nodes()) {
      if (node.metric(metric) == value) {
        return node;
      }
    }
    throw new IOException("no node has " + metric + " " + value);
  }
}
