package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.load.features.FeatureBenchmark;
import dev.staffetta.load.network.DelayOptions;
import dev.staffetta.load.network.Delays;
import dev.staffetta.load.provider.ProviderOptions;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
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
      description = "Loopback SMTP ports of a running server, one per node.",
      split = ",")
  private List<Integer> smtpPorts = List.of();

  @Option(
      names = "--imap",
      description = "Loopback IMAP ports of a running server, one per node.",
      split = ",")
  private List<Integer> imapPorts = List.of();

  @Option(
      names = "--pid",
      description = "Process IDs of the running server; their memory and CPU time are summed.",
      split = ",")
  private List<Long> pids = List.of();

  @Option(
      names = "--nodes",
      description =
          "Start a local cluster of this size on its usual ports, and spread connections"
              + " over its nodes (default: one server on free ports).")
  private int nodes;

  private ServerProcessStats server = new ServerProcessStats(List.of());

  @Option(names = "--local-part-login", description = "Log in as user1, not user1@example.com.")
  private boolean localPartLogin;

  @Option(
      names = "--password",
      description = "Password of all test accounts (user1@example.com and so on).",
      defaultValue = "secret-of-the-load")
  private String password;

  @Option(
      names = "--accounts",
      description = "Number of accounts (default ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int accountCount;

  @Option(
      names = "--seconds",
      description = "Duration of each workload (default ${DEFAULT-VALUE}).",
      defaultValue = "10")
  private int seconds;

  @Option(
      names = "--warm-up",
      description =
          "Seconds of load before measuring (default ${DEFAULT-VALUE}). A server reaches"
              + " full speed after a few minutes.",
      defaultValue = "10")
  private int warmUpSeconds;

  @Option(
      names = "--messages",
      description =
          "Messages in the large mailbox (default 100000; 10000 in a comparison), or for"
              + " --relay.")
  private Optional<Integer> givenMessages = Optional.empty();

  private int messages = 100_000;

  @Option(
      names = "--idle",
      description = "Number of idle IMAP connections (default ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  private int idleConnections;

  @Option(
      names = "--relay",
      description = "Measure only the relaying of --messages outbound messages (default 20000).")
  private boolean measuresRelay;

  @Option(
      names = "--large-mailbox",
      description = "Measure only the operations on a mailbox of --messages messages.")
  private boolean isOnlyLargeMailbox;

  @Option(
      names = "--selected",
      paramLabel = "CLIENTS",
      description =
          "Measure only the heap of clients that keep an INBOX of --messages (default 32768)"
              + " selected, each its own unless --accounts is given; takes --nodes and --baseline.")
  private int selectingClients;

  @Option(
      names = "--dav",
      description =
          "Only compare CardDAV and CalDAV with Radicale and Cyrus, with --messages contacts (default 10000).")
  private boolean comparesDav;

  @Option(
      names = "--memory",
      description =
          "Measure only the memory of one node, at rest and after a burst; takes --baseline.")
  private boolean measuresMemory;

  @Option(
      names = "--features",
      description =
          "Measure only the latency of each feature, for a small and a large customer; takes --baseline.")
  private boolean timesFeatures;

  @Option(
      names = "--store",
      description =
          "Measure only the store: fill one node with --gigabytes of realistic mail, kill"
              + " it, and expunge half.")
  private boolean fillsStore;

  @Option(
      names = "--backup",
      description = "Measure only backup, restore and import, with --gigabytes of realistic mail.")
  private boolean backsUp;

  @Option(
      names = "--gigabytes",
      description = "Amount of mail for --store and --backup (default ${DEFAULT-VALUE}).",
      defaultValue = "12")
  private double gigabytes;

  @Option(
      names = "--catch-up",
      description =
          "Measure only a follower's catch-up after a pause, a long outage and a disk loss.")
  private boolean catchesUp;

  @Option(
      names = "--domains",
      paramLabel = "N",
      split = ",",
      description =
          "Measure only scaling: grow three nodes to each of these domain counts, and"
              + " compare cold and busy accounts.")
  private List<Integer> domains = List.of();

  @Option(
      names = "--idle-seconds",
      defaultValue = "60",
      description =
          "With --domains, how long to measure the idle cluster (default ${DEFAULT-VALUE});"
              + " 0 skips that and the trained spam filters.")
  private int idleSeconds;

  @Option(
      names = "--beside-postfix",
      description = "With --relay, compare with Postfix and OpenDKIM.")
  private boolean besidePostfix;

  @Mixin private ComparisonOptions comparison;

  @Mixin private ProviderOptions provider;

  @Mixin private DelayOptions delays;

  @Spec private CommandSpec command;

  @Option(
      names = "--destinations",
      description = "Destination domains for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int destinations;

  @Option(
      names = "--connections",
      description = "Submission connections for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "16")
  private int connections;

  @Option(
      names = "--body",
      description = "Bytes of text per message for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  private int bodyBytes;

  @Option(
      names = "--java-options",
      description = "JVM options for the server that the benchmark starts.",
      defaultValue = "")
  private String javaOptions;

  @Option(
      names = "--directory",
      converter = EmptyDirectoryConverter.class,
      description = "New or empty data directory for the server that the benchmark starts.")
  private Path directory;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Benchmark())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (provider.isRequested()) {
      return provider.run(data().toAbsolutePath(), javaOptions, comparison.baseline(), delays);
    }
    if (!delays.orElse(Delays.NONE).equals(Delays.NONE) && !comparison.supportsDelays(nodes)) {
      throw new ParameterException(
          command.commandLine(),
          "--round-trip and --fsync-delay need --provider, --replication-cost, or --baseline and --nodes");
    }
    if (!domains.isEmpty()) {
      if (domains.get(0) < 100 || !domains.equals(domains.stream().distinct().sorted().toList())) {
        throw new ParameterException(
            command.commandLine(), "--domains takes ascending numbers from 100");
      }
      Path data = data().toAbsolutePath();
      measureDomains(ServerProcess.repository(), data.resolve("staffetta"));
      if (comparison.baseline().isPresent()) {
        print("baseline", comparison.baseline().get().toString());
        measureDomains(comparison.baseline().get(), data.resolve("baseline"));
      }
      return 0;
    }
    if (selectingClients > 0) {
      measureSelected(ServerProcess.repository(), "staffetta");
      if (comparison.baseline().isPresent()) {
        print("baseline", comparison.baseline().get().toString());
        measureSelected(comparison.baseline().get(), "baseline");
      }
      return 0;
    }
    if (measuresMemory || timesFeatures) {
      if (nodes > 0) {
        throw new ParameterException(
            command.commandLine(), "--memory and --features take no --nodes");
      }
      boolean isServed = measureNode(ServerProcess.repository(), "staffetta");
      if (comparison.baseline().isPresent()) {
        print("baseline", comparison.baseline().get().toString());
        isServed &= measureNode(comparison.baseline().get(), "baseline");
      }
      return isServed ? 0 : 1;
    }
    if (comparesDav) {
      new DavBenchmark(
              data().toAbsolutePath(),
              javaOptions,
              Duration.ofSeconds(warmUpSeconds),
              Benchmark::print)
          .compare(givenMessages.orElse(10_000));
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
        new StoreFillBenchmark(data, javaOptions, Benchmark::print).run((int) Math.ceil(gigabytes));
      }
      return 0;
    }
    messages = givenMessages.orElse(measuresRelay ? 20_000 : 100_000);
    if (measuresRelay) {
      new RelayBenchmark(
              data().toAbsolutePath(),
              messages,
              destinations,
              connections,
              bodyBytes,
              javaOptions,
              Benchmark::print)
          .run(besidePostfix);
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

  private void measureDomains(Path program, Path data) throws Exception {
    new DomainScaleBenchmark(
            program,
            data,
            Duration.ofSeconds(warmUpSeconds),
            Duration.ofSeconds(idleSeconds),
            javaOptions,
            Benchmark::print)
        .run(domains);
  }

  private void measureSelected(Path program, String name) throws Exception {
    int accounts =
        command.commandLine().getParseResult().matchedOptionValue("--accounts", selectingClients);
    new SelectedInboxBenchmark(
            program,
            data().toAbsolutePath().resolve(name),
            Math.max(1, nodes),
            javaOptions,
            Benchmark::print)
        .run(selectingClients, accounts, givenMessages.orElse(32_768));
  }

  /** Returns whether the node has served all requests. */
  private boolean measureNode(Path program, String name) throws Exception {
    Path data = data().toAbsolutePath().resolve(name);
    if (measuresMemory) {
      new MemoryBenchmark(program, data.resolve("memory"), javaOptions, Benchmark::print).run();
    }
    return !timesFeatures
        || new FeatureBenchmark(program, data.resolve("features"), javaOptions).run();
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
        delays.orElse(Delays.NONE),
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
            data,
            nodes,
            ServerSetup.withDefaults(TargetServer.numbered(accountCount)),
            password,
            javaOptions)) {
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
