package dev.staffetta.load;

import dev.staffetta.load.network.Delays;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Finds the threads that would limit a node with many cores. Accounts receive realistic mail at
 * full speed, while their IMAP clients poll and change flags. Each kind of thread is reported from
 * the node where a single one has the largest share.
 */
record ThreadBenchmark(
    Path data, int nodes, int partitions, String javaOptions, BiConsumer<String, String> print) {
  private static final int ACCOUNTS = 48;
  private static final int SMTP_CONNECTIONS = 24;
  private static final int IMAP_CONNECTIONS = 12;
  private static final Duration POLL_PAUSE = Duration.ofMillis(200);
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(2);
  private static final double MIN_REPORTED_SHARE = 0.005;

  void run(Duration warmUp, Duration duration) throws Exception {
    ServerSetup setup =
        new ServerSetup(
            TargetServer.numbered(ACCOUNTS),
            Argon2Cost.DEFAULT,
            List.of("staffetta.store.partitions = " + partitions));
    try (StaffettaServer cluster =
        new FreePortCluster(
            ServerProcess.repository(), data, nodes, setup, javaOptions, Delays.NONE)) {
      List<Long> pids = cluster.processes().pids();
      print.accept(partitions + " partitions, warming up", load(cluster.target(), warmUp));
      List<ThreadActivity> before = sample(pids);
      print.accept(partitions + " partitions", load(cluster.target(), duration));
      List<ThreadShare> shares = new ArrayList<>();
      for (int i = 0; i < pids.size(); i++) {
        // Names first: a thread that ended between the two would count as a native one.
        String names = ServerProcess.jcmd(pids.get(i), "Thread.print");
        ThreadActivity after = ThreadActivity.of(List.of(pids.get(i)));
        shares.addAll(ThreadShare.of(after.cpuNanosSince(before.get(i)), names));
      }
      report(shares);
    }
  }

  private static String load(TargetServer target, Duration duration) throws Exception {
    long endNanos = System.nanoTime() + duration.toNanos();
    try (RealisticSmtpLoad mail =
        new RealisticSmtpLoad(
            target, SMTP_CONNECTIONS, Long.MAX_VALUE, Double.POSITIVE_INFINITY, 1)) {
      List<Integer> polls = Parallel.run(IMAP_CONNECTIONS, i -> poll(target, i, endNanos));
      return mail.stop().count()
          + " deliveries, "
          + polls.stream().mapToInt(Integer::intValue).sum()
          + " polls";
    }
  }

  /** Reads and flags the newest message until the given time, and returns how often. */
  private static int poll(TargetServer target, int connection, long endNanos)
      throws IOException, InterruptedException {
    int polls = 0;
    try (LightweightImapClient imap =
        new LightweightImapClient(target.imap(connection), REPLY_TIMEOUT)) {
      imap.ok("LOGIN " + target.accounts().get(connection) + " " + target.password());
      for (; System.nanoTime() - endNanos < 0; polls++) {
        int count = imap.select("INBOX");
        if (count > 0) {
          imap.fetchNewestFlags(count);
          imap.ok("FETCH * (BODY.PEEK[])");
          imap.ok("STORE * +FLAGS (\\Seen)");
        }
        Thread.sleep(POLL_PAUSE.toMillis());
      }
    }
    return polls;
  }

  private static List<ThreadActivity> sample(List<Long> pids) throws IOException {
    List<ThreadActivity> samples = new ArrayList<>();
    for (long pid : pids) {
      samples.add(ThreadActivity.of(List.of(pid)));
    }
    return samples;
  }

  private void report(List<ThreadShare> shares) {
    print.accept("share of a node's CPU time", "threads      all  busiest  caps the node at");
    Set<String> reported = new HashSet<>();
    shares.sort(
        Comparator.comparing(ThreadShare::isSerial)
            .thenComparingDouble(ThreadShare::largest)
            .reversed());
    for (ThreadShare share : shares) {
      if (share.total() >= MIN_REPORTED_SHARE && reported.add(share.kind())) {
        print.accept("  " + share.kind(), format(share));
      }
    }
  }

  private static String format(ThreadShare share) {
    return String.format(
        Locale.ROOT,
        "%7d %6.1f %% %6.1f %%  %s",
        share.threads(),
        100 * share.total(),
        100 * share.largest(),
        share.isSerial() ? Math.round(share.maxCores()) + " cores" : "(a pool)");
  }
}
