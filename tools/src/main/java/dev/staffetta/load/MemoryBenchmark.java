package dev.staffetta.load;

import dev.staffetta.client.SmtpClient;
import dev.staffetta.outbound.relay.route.ZoneServer;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The memory of one node with the default heap: at rest, after a burst of mail, and two minutes
 * later.
 *
 * @param program a built checkout or a distribution
 */
record MemoryBenchmark(
    Path program, Path data, String javaOptions, BiConsumer<String, String> print) {
  private static final int MESSAGES = 12_000;
  private static final int CONNECTIONS = 20;
  private static final Duration REST = Duration.ofMinutes(2);

  void run() throws Exception {
    try (ZoneServer zone = ZoneServer.start();
        ServerProcess node =
            new ServerProcess(
                data,
                "node1",
                List.of("staffetta.relay.dns.servers = [\"" + zone.setting() + "\"]"),
                javaOptions)) {
      node.install(program);
      node.setEnvironment(Map.of("STAFFETTA_HEAP", ""));
      node.start();
      TargetServer target =
          new TargetServer(
              List.of(node.ports().smtp()),
              List.of(),
              TargetServer.numbered(CONNECTIONS),
              StaffettaServer.PASSWORD,
              false);
      node.administer(
          "", "account", "import", "--make-domains", target.accountsFile(data).toString());
      Thread.sleep(REST.dividedBy(2));
      printMemory("at rest", node);

      byte[] message = SmtpLoad.message(4_000);
      long start = System.nanoTime();
      List<Latencies> latencies =
          Parallel.run(CONNECTIONS, number -> send(target, number, message));
      print.accept(
          MESSAGES + " messages",
          Latencies.join(latencies).summary(Duration.ofNanos(System.nanoTime() - start)));
      printMemory("after the burst", node);
      Thread.sleep(REST);
      printMemory("two minutes later", node);
    }
  }

  private static Latencies send(TargetServer target, int number, byte[] message)
      throws IOException {
    Latencies latencies = new Latencies();
    try (SmtpClient smtp = new SmtpClient(target.smtp(0), ComparedServer.REPLY_TIMEOUT)) {
      for (int i = 0; i < MESSAGES / CONNECTIONS; i++) {
        long before = System.nanoTime();
        smtp.send(CountedSmtpLoad.SENDER, List.of(target.accounts().get(number)), message);
        latencies.add(System.nanoTime() - before);
      }
    }
    return latencies;
  }

  private void printMemory(String when, ServerProcess node) {
    long bytes = new ServerProcessStats(List.of(node.pid())).proportionalBytes();
    print.accept("memory (PSS) " + when, (bytes >> 20) + " MB");
  }
}
