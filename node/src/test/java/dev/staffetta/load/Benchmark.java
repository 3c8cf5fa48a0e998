package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The benchmark's command line; {@code node/bin/benchmark --help} shows it. */
@Command(
    name = "benchmark",
    mixinStandardHelpOptions = true,
    description = {
      "Measures a mail server over its sockets and prints figures.",
      "Without --smtp and --imap it starts the packaged server on free ports, in a directory of its"
          + " own."
    })
public final class Benchmark implements Callable<Integer> {
  @Option(
      names = "--smtp",
      description = "port on loopback of a server that runs already; several: of its nodes",
      split = ",")
  private List<Integer> smtpPorts = List.of();

  @Option(
      names = "--imap",
      description = "port on loopback of a server that runs already; several: of its nodes",
      split = ",")
  private List<Integer> imapPorts = List.of();

  @Option(
      names = "--pid",
      description = "its process, for memory and processor time; several: the sum",
      split = ",")
  private List<Long> pids = List.of();

  @Option(
      names = "--nodes",
      description =
          "start a local cluster of so many nodes, on its usual ports, and spread the connections"
              + " over them (default: one server on free ports)")
  private int nodes;

  /** What is under load; of the main thread. */
  private ServerProcessStats server = new ServerProcessStats(List.of());

  @Option(names = "--local-part-login", description = "log in as user1, not user1@example.com")
  private boolean localPartLogin;

  @Option(
      names = "--password",
      description = "of every account user1@example.com …",
      defaultValue = "secret-of-the-load")
  private String password;

  @Option(
      names = "--accounts",
      description = "how many accounts (default ${DEFAULT-VALUE})",
      defaultValue = "20")
  private int accountCount;

  @Option(
      names = "--seconds",
      description = "for each load (default ${DEFAULT-VALUE})",
      defaultValue = "10")
  private int seconds;

  @Option(
      names = "--warm-up",
      description =
          "seconds of load before the first figure (default ${DEFAULT-VALUE}); a server is at its"
              + " fastest after some minutes of it",
      defaultValue = "10")
  private int warmUpSeconds;

  @Option(
      names = "--messages",
      description =
          "in the large mailbox (default 100000; 10000 in a comparison), or of --relay or --waiting")
  private Optional<Integer> givenMessages = Optional.empty();

  private int messages = 100_000;

  @Option(
      names = "--idle",
      description = "idle IMAP connections (default ${DEFAULT-VALUE})",
      defaultValue = "1000")
  private int idleConnections;

  @Option(
      names = "--relay",
      description =
          "instead of the rest: take --messages (default 20000) for other servers and send them on")
  private boolean relays;

  @Option(
      names = "--checks",
      description =
          "instead of the rest: take signed mail of 4 KB from another server with all checks, and"
              + " without any")
  private boolean checks;

  @Option(
      names = "--learning",
      description =
          "instead of the rest: the same as --checks, to readers who taught what junk is, and to"
              + " those who did not")
  private boolean learns;

  @Option(
      names = "--first-minute",
      description =
          "instead of the rest: processor and memory of an idle server, and how soon after its start it is fast")
  private boolean starts;

  @Option(
      names = "--large-mailbox",
      description = "instead of the rest: only what is done with the mailbox of --messages")
  private boolean isOnlyLargeMailbox;

  @Option(
      names = "--shared",
      description =
          "instead of the rest: open a shared folder of --messages (default 1000), and an own one")
  private boolean opensShared;

  @Option(
      names = "--store",
      description =
          "instead of the rest: fill one node with --gigabytes of realistic mail, kill it, and expunge half")
  private boolean fillsStore;

  @Option(
      names = "--backup",
      description =
          "instead of the rest: backup, restore and import, with --gigabytes of realistic mail")
  private boolean backsUp;

  @Option(
      names = "--gigabytes",
      description = "of --store and --backup (default ${DEFAULT-VALUE})",
      defaultValue = "12")
  private double gigabytes;

  @Option(
      names = "--release-gigabytes",
      description =
          "of --store: first fill the previous release with so many (default ${DEFAULT-VALUE}; 0: not at all)",
      defaultValue = "12")
  private int releaseGigabytes;

  @Option(
      names = "--catch-up",
      description =
          "instead of the rest: what a follower fetches after a pause, a long absence and the loss of its disk")
  private boolean catchesUp;

  @Option(
      names = "--domains",
      paramLabel = "N",
      split = ",",
      description =
          "instead of the rest: grow three nodes to each of these numbers of domains, and compare cold accounts with busy ones")
  private List<Integer> domains = List.of();

  @Option(
      names = "--partitions",
      paramLabel = "N",
      split = ",",
      description =
          "instead of the rest: compare clusters of three nodes with these numbers of partitions, such as 3,9")
  private List<Integer> partitions = List.of();

  @Option(
      names = "--idle-seconds",
      defaultValue = "60",
      description =
          "of --domains: how long the idle cluster is watched (default ${DEFAULT-VALUE}; 0: skip that and the trained spam filters)")
  private int idleSeconds;

  @Option(names = "--beside-postfix", description = "with --relay: the same through Postfix")
  private boolean besidePostfix;

  @Mixin private ComparisonOptions comparison;

  @Spec private CommandSpec command;

  @Option(
      names = "--waiting",
      description =
          "instead of the rest: let --messages (default 100000) wait for other servers, and look at"
              + " the queue")
  private boolean waits;

  @Option(
      names = "--destinations",
      description = "of --relay and --waiting (default ${DEFAULT-VALUE})",
      defaultValue = "100")
  private int destinations;

  @Option(
      names = "--connections",
      description = "that submit, of --relay and --waiting (default ${DEFAULT-VALUE})",
      defaultValue = "16")
  private int connections;

  @Option(
      names = "--body",
      description =
          "bytes of text in each message of --relay, --waiting and --learning (default ${DEFAULT-VALUE})",
      defaultValue = "1000")
  private int bodyBytes;

  @Option(
      names = "--java-options",
      description = "for the server that it starts",
      defaultValue = "")
  private String javaOptions;

  @Option(
      names = "--directory",
      description = "where the server that it starts keeps its data; must be empty")
  private Path directory;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Benchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (!domains.isEmpty()) {
      if (domains.get(0) < 100 || !domains.equals(domains.stream().distinct().sorted().toList())) {
        throw new ParameterException(
            command.commandLine(), "--domains takes ascending numbers from 100");
      }
      new DomainScaleBenchmark(
              data().toAbsolutePath(),
              Duration.ofSeconds(idleSeconds),
              javaOptions,
              Benchmark::print)
          .run(domains);
      return 0;
    }
    if (!partitions.isEmpty()) {
      new PartitionCountBenchmark(data().toAbsolutePath(), javaOptions, Benchmark::print)
          .run(partitions.stream().distinct().toList(), Duration.ofSeconds(warmUpSeconds));
      return 0;
    }
    if (comparison.isRequested()) {
      compare();
      return 0;
    }
    if (backsUp) {
      new BackupBenchmark(data().toAbsolutePath(), javaOptions, Benchmark::print).run(gigabytes);
      return 0;
    }
    if (fillsStore || catchesUp) {
      Path data = Files.createDirectories(data().toAbsolutePath());
      if (catchesUp) {
        new CatchUpBenchmark(data.resolve("cluster"), javaOptions, Benchmark::print).run();
      }
      if (fillsStore) {
        new StoreFillBenchmark(data, javaOptions, Benchmark::print)
            .run((int) Math.ceil(gigabytes), releaseGigabytes);
      }
      return 0;
    }
    messages = givenMessages.orElse(relays ? 20_000 : 100_000);
    if (starts) {
      new StartupBenchmark(data().toAbsolutePath(), nodes, javaOptions, Benchmark::print).run();
      return 0;
    }
    if (checks) {
      new InboundChecksBenchmark(
              data().toAbsolutePath(),
              TargetServer.numbered(accountCount),
              Duration.ofSeconds(warmUpSeconds),
              Duration.ofSeconds(seconds),
              javaOptions,
              Benchmark::print)
          .run();
      return 0;
    }
    if (learns) {
      new SpamTrainingBenchmark(
              data().toAbsolutePath(),
              nodes,
              TargetServer.numbered(accountCount),
              bodyBytes,
              javaOptions,
              Benchmark::print)
          .run(Duration.ofSeconds(warmUpSeconds), Duration.ofSeconds(seconds));
      return 0;
    }
    if (relays || waits) {
      RelayBenchmark benchmark =
          new RelayBenchmark(
              data().toAbsolutePath(),
              messages,
              destinations,
              connections,
              bodyBytes,
              javaOptions,
              Benchmark::print);
      if (relays) {
        benchmark.run(besidePostfix);
      } else {
        benchmark.runWaiting();
      }
      return 0;
    }
    if (!smtpPorts.isEmpty() && !imapPorts.isEmpty()) {
      server = new ServerProcessStats(pids);
      loads(target(smtpPorts, imapPorts));
      return 0;
    }
    Path data = data();
    if (nodes > 0) {
      measureCluster(data);
    } else {
      measureServer(data);
    }
    return 0;
  }

  private void compare() throws Exception {
    List<ComparisonRow> chosen;
    try {
      chosen = comparison.rows(givenMessages);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
    comparison.run(
        chosen,
        data().toAbsolutePath(),
        nodes,
        javaOptions,
        Duration.ofSeconds(warmUpSeconds),
        Duration.ofSeconds(seconds));
  }

  private Path data() throws IOException {
    return directory == null ? Files.createTempDirectory("staffetta-benchmark") : directory;
  }

  private void measureServer(Path data) throws Exception {
    try (ServerProcess process = new ServerProcess(data, javaOptions)) {
      print("start to greeting, empty", milliseconds(process::start));
      server = new ServerProcessStats(List.of(process.pid()));
      print("memory after start", megabytes(server.residentBytes()));
      process.administer("", "domain", "add", "example.com");
      TargetServer target =
          target(List.of(process.ports().smtp()), List.of(process.ports().imap()));
      process.administer("", "account", "import", target.accountsFile(data).toString());
      loads(target);
      if (opensShared) {
        return;
      }
      process.kill();
      print("start to greeting, after kill -9", milliseconds(process::start));
      server = new ServerProcessStats(List.of(process.pid()));
      long heapBefore = process.liveHeapBytes();
      print("memory", megabytes(server.residentBytes()));
      ImapLoad.read(target, largest(target)).forEach(line -> print("  after the restart", line));
      print("memory", megabytes(server.residentBytes()));
      print(
          "  of the heap, held since the restart",
          ((process.liveHeapBytes() - heapBefore) >> 20) + " MB");
    }
  }

  private void measureCluster(Path data) throws Exception {
    long before = System.nanoTime();
    try (StaffettaServer cluster =
        new StaffettaCluster(
            data, nodes, TargetServer.numbered(accountCount), password, javaOptions)) {
      print("start until it has its accounts", (System.nanoTime() - before) / 1_000_000 + " ms");
      server = cluster.processes();
      print("memory after start, all nodes", megabytes(server.residentBytes()));
      loads(cluster.target());
      print("memory, all nodes", megabytes(server.residentBytes()));
    }
  }

  private TargetServer target(List<Integer> smtp, List<Integer> imap) {
    return new TargetServer(
        smtp, imap, TargetServer.numbered(accountCount), password, localPartLogin);
  }

  private void loads(TargetServer target) throws Exception {
    if (opensShared) {
      new SharedFolderBenchmark(target, Benchmark::print)
          .run(
              givenMessages.orElse(1000),
              Duration.ofSeconds(warmUpSeconds),
              Duration.ofSeconds(seconds));
      return;
    }
    if (!isOnlyLargeMailbox) {
      acceptAll(target);
    }
    String large = largest(target);
    print(
        "appended to one mailbox, to " + messages,
        ImapLoad.fill(target, large, messages, isOnlyLargeMailbox ? 64 : 8));
    ImapLoad.read(target, large).forEach(line -> print("  " + messages + " messages", line));
    print("  until the server rests", milliseconds(server::awaitRest));
    ImapLoad.search(target, large).forEach(line -> print("  then", line));
    if (!isOnlyLargeMailbox) {
      idle(target);
    }
  }

  private void acceptAll(TargetServer target) throws Exception {
    Duration duration = Duration.ofSeconds(seconds);
    accept("warming up", target, 32, accountCount, 1_000, Duration.ofSeconds(warmUpSeconds));
    for (int connections : new int[] {1, 8, 32, 256}) {
      String what = "accepted, 1 KB, " + connections + " connections";
      accept(what, target, connections, accountCount, 1_000, duration);
    }
    accept("accepted, 1 KB, 8 connections, one mailbox", target, 8, 1, 1_000, duration);
    accept("accepted, 20 KB, 8 connections", target, 8, accountCount, 20_000, duration);
    accept("accepted, 1 MB, 4 connections", target, 4, accountCount, 1_000_000, duration);
    print("memory after the loads", megabytes(server.residentBytes()));
  }

  private void idle(TargetServer target) throws Exception {
    long before = server.residentBytes();
    List<ImapClient> idle = ImapLoad.idle(target, idleConnections);
    print(
        "memory an idle IMAP connection",
        String.format(
            Locale.ROOT,
            "%.1f kB",
            (server.residentBytes() - before) / 1024.0 / Math.max(1, idle.size())));
    for (ImapClient imap : idle) {
      imap.close();
    }
  }

  private void accept(
      String what,
      TargetServer target,
      int connections,
      int accounts,
      int bodyBytes,
      Duration duration)
      throws Exception {
    long before = server.cpuMillis();
    SmtpLoad.Measured measured = SmtpLoad.run(target, connections, accounts, bodyBytes, duration);
    double cpu = (double) (server.cpuMillis() - before) / Math.max(1, measured.latencies().count());
    print(
        what,
        measured
            + (server.pids().isEmpty()
                ? ""
                : String.format(Locale.ROOT, "   processor %.2f ms each", cpu)));
  }

  private static String largest(TargetServer target) {
    return target.accounts().get(target.accounts().size() - 1);
  }

  private interface Step {
    void run() throws Exception;
  }

  private static String milliseconds(Step step) throws Exception {
    long before = System.nanoTime();
    step.run();
    return (System.nanoTime() - before) / 1_000_000 + " ms";
  }

  private static String megabytes(long bytes) {
    return bytes / (1024 * 1024) + " MB resident";
  }

  private static void print(String what, String figure) {
    System.out.printf(Locale.ROOT, "%-46s %s%n", what, figure);
  }
}
