package dev.staffetta.load;

import dev.staffetta.process.ServerProcessStats;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Measures the first minute after startup: idle cost, and time to reach full speed.
 *
 * @param nodes size of the local cluster; 0 for one server
 */
record StartupBenchmark(
    Path data, int nodes, String javaOptions, BiConsumer<String, String> print) {

  private static final Duration SETTLING = Duration.ofSeconds(50);
  private static final Duration STEP = Duration.ofSeconds(10);
  private static final int STEPS = 7;
  private static final int CONNECTIONS = 20;

  void run() throws Exception {
    try (StaffettaServer server = start("idle", List.of("nobody@example.com"))) {
      rest(server.processes());
    }
    try (StaffettaServer server = start("loaded", BenchmarkAccounts.RECIPIENTS)) {
      work(server);
    }
  }

  private StaffettaServer start(String name, List<String> accounts) throws Exception {
    return StaffettaServer.start(
        Files.createDirectories(data.resolve(name)), nodes, accounts, javaOptions);
  }

  private void rest(ServerProcessStats server) throws Exception {
    TimeUnit.SECONDS.sleep(SETTLING.toSeconds());
    long before = server.cpuMillis();
    TimeUnit.SECONDS.sleep(STEP.toSeconds());
    int count = server.pids().size();
    print.accept(
        "idle, all nodes",
        format("%.1f %% of a processor", 100.0 * (server.cpuMillis() - before) / STEP.toMillis()));
    print.accept(
        "memory of a node after a minute",
        format(
            "%d MB resident, %d MB of them its own and not files'",
            (server.residentBytes() / count) >> 20, (server.anonymousBytes() / count) >> 20));
  }

  private void work(StaffettaServer server) throws Exception {
    byte[] message = TypicalMailGenerator.numbered(1, ComparisonRow.ORDINARY);
    TargetServer target = server.target();
    double[] rates = new double[STEPS];
    for (int step = 0; step < STEPS; step++) {
      SmtpLoad.Measured measured =
          SmtpLoad.run(target, CONNECTIONS, target.accounts().size(), message, STEP);
      rates[step] = measured.latencies().count() * 1e9 / measured.elapsed().toNanos();
      print.accept(
          "accepted, 4 KB, from second " + step * STEP.toSeconds(), format("%.0f/s", rates[step]));
    }
    double later = (rates[STEPS - 2] + rates[STEPS - 1]) / 2;
    print.accept("after 10 s", format("%.2f of what it takes after 50", rates[1] / later));
  }

  private static String format(String form, Object... figures) {
    return String.format(Locale.ROOT, form, figures);
  }
}
