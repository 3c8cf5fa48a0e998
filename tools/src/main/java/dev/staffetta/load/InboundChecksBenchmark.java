package dev.staffetta.load;

import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import dev.staffetta.relay.route.ZoneServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/**
 * Measures the cost of inbound checks. Two nodes, with and without checks, take turns receiving the
 * same signed mail, so that noise affects both alike. The idle node is suspended, or its JIT
 * compiler would keep using CPU.
 */
final class InboundChecksBenchmark {
  private static final int ROUNDS = 4;

  /** The unmeasured start of a turn, for connecting and catching up after the suspension. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Path data;
  private final List<String> accounts;
  private final Duration warmUp;
  private final Duration duration;
  private final String javaOptions;
  private final BiConsumer<String, String> print;

  /**
   * Creates the benchmark.
   *
   * @param warmUp unmeasured load time for each node
   * @param duration length of each measured load
   */
  InboundChecksBenchmark(
      Path data,
      List<String> accounts,
      Duration warmUp,
      Duration duration,
      String javaOptions,
      BiConsumer<String, String> print) {
    this.data = data;
    this.accounts = accounts;
    this.warmUp = warmUp;
    this.duration = duration;
    this.javaOptions = javaOptions;
    this.print = print;
  }

  void run() throws Exception {
    SigningDomain sender = new SigningDomain();
    try (ZoneServer zone = sender.zone();
        ServerProcess plain =
            server("plain", "staffetta.incoming { checks = false, learning.enabled = false }");
        ServerProcess checking =
            server("checking", "staffetta.relay.dns.servers = [\"" + zone.setting() + "\"]")) {
      compare(plain, checking, sender.signed(List.of(SmtpLoad.message(4_000))));
    }
  }

  private void compare(ServerProcess plain, ServerProcess other, List<byte[]> messages)
      throws Exception {
    AcceptedMailStats without = new AcceptedMailStats();
    AcceptedMailStats with = new AcceptedMailStats();
    other.signal("STOP");
    load(plain, messages, warmUp, new AcceptedMailStats());
    turn(plain, other, messages);
    load(other, messages, warmUp, new AcceptedMailStats());
    for (int round = 0; round < ROUNDS; round++) {
      turn(other, plain, messages);
      load(plain, messages, duration, without);
      turn(plain, other, messages);
      load(other, messages, duration, with);
    }
    plain.signal("CONT");
    with.reportBeside(without, "checks", print);
    with.reportLogBeside(without, "checks", print);
  }

  private ServerProcess server(String name, String settings) throws Exception {
    Path directory = Files.createDirectories(data.resolve(name));
    ServerProcess server = new ServerProcess(directory, "node1", List.of(settings), javaOptions);
    server.start();
    server.administer("", "domain", "add", "example.com");
    server.administer("", "account", "import", target(server).accountsFile(directory).toString());
    return server;
  }

  /** Suspends one node, resumes the other, and waits until that accepts mail normally. */
  private void turn(ServerProcess last, ServerProcess next, List<byte[]> messages)
      throws Exception {
    last.signal("STOP");
    next.signal("CONT");
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        load(next, messages, SETTLING, new AcceptedMailStats());
        return;
      } catch (ExecutionException notYet) {
        if (System.nanoTime() > deadline) {
          throw notYet;
        }
      }
    }
  }

  private TargetServer target(ServerProcess server) {
    return new TargetServer(
        List.of(server.ports().smtp()),
        List.of(server.ports().imap()),
        accounts,
        StaffettaServer.PASSWORD,
        false);
  }

  private void load(
      ServerProcess server, List<byte[]> messages, Duration time, AcceptedMailStats sum)
      throws Exception {
    double logBefore = server.metric(AcceptedMailStats.LOG_BYTES);
    sum.send(new ServerProcessStats(List.of(server.pid())), target(server), messages, time);
    sum.logged(server.metric(AcceptedMailStats.LOG_BYTES) - logBefore);
  }
}
