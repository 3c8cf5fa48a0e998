package dev.staffetta.load;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.staffetta.load.network.Delays;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The benchmark's options that compare servers, and the start of those servers. */
final class ComparisonOptions {
  @Option(
      names = "--beside-postfix-dovecot",
      description =
          "Only compare SMTP, POP3 and IMAP workloads with Postfix and Dovecot. Needs root"
              + " and their Debian packages.")
  private boolean besidePostfixDovecot;

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description =
          "Only compare SMTP, POP3 and IMAP workloads with another Staffetta build: a"
              + " distribution or a built checkout.")
  private Optional<Path> baseline = Optional.empty();

  @Option(
      names = "--baseline-java-options",
      description =
          "JVM options for the baseline (default: none; with --nodes on a small machine,"
              + " only the C1 compiler).")
  private String baselineJavaOptions = "";

  @Option(
      names = "--replication-cost",
      description =
          "Only compare three nodes with one node that has the same JVM options, in --rows"
              + " (default deliver-realistic).")
  private boolean measuresReplicationCost;

  @Option(
      names = "--rows",
      description =
          "Comparison rows to run, or groups such as first, deliver, aged and large"
              + " (default: all). On its own, measures only this build.",
      split = ",")
  private List<String> rows = List.of();

  @Option(
      names = "--large-messages",
      description =
          "Messages in the mailbox of the comparison rows large-select and large-flags"
              + " (default ${DEFAULT-VALUE}).",
      defaultValue = "250000")
  private int largeMessages;

  @Option(
      names = "--aged-messages",
      split = ",",
      description = "Inbox sizes of the aged rows (default ${DEFAULT-VALUE}).",
      defaultValue = "30,15360")
  private List<Integer> agedMessages;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      description =
          "Maximum wait for the compared servers to become idle before each turn (default"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "2")
  private int settleSeconds;

  @Option(
      names = "--rounds",
      description = "Rounds of each repeated workload in a comparison (default ${DEFAULT-VALUE}).")
  private int rounds = Procedure.ROUNDS;

  Optional<Path> baseline() {
    return baseline.map(Path::toAbsolutePath);
  }

  boolean isRequested() {
    return besidePostfixDovecot
        || measuresReplicationCost
        || baseline.isPresent()
        || !rows.isEmpty();
  }

  /** Whether all servers are started with a simulated network. */
  boolean supportsDelays(int nodes) {
    return !besidePostfixDovecot
        && (measuresReplicationCost || (baseline.isPresent() && nodes > 1));
  }

  /**
   * The chosen rows.
   *
   * @throws IllegalArgumentException if the options are invalid
   */
  List<ComparisonRow> rows(Optional<Integer> messages) {
    if (baseline.isPresent() && !Files.isExecutable(ServerProcess.launcher(baseline.get()))) {
      throw new IllegalArgumentException(
          "--baseline: " + baseline.get() + " has neither bin/staffetta nor node/bin/staffetta");
    }
    if (baseline.isPresent() && measuresReplicationCost) {
      throw new IllegalArgumentException("--replication-cost takes no --baseline");
    }
    int folder = messages.orElse(ComparisonRow.Scale.DEFAULT_MESSAGES);
    if (folder < 1 || largeMessages < 1 || Collections.min(agedMessages) < 1 || rounds < 1) {
      throw new IllegalArgumentException(
          "--messages, --large-messages, --aged-messages and --rounds must be at least 1");
    }
    return ComparisonRow.named(
        rows.isEmpty() && measuresReplicationCost ? List.of("deliver-realistic") : rows,
        new ComparisonRow.Scale(folder, largeMessages, agedMessages));
  }

  /**
   * Starts the servers, runs the rows, and deletes the servers' data unless it fails.
   *
   * @param data absolute, empty
   * @param nodes size of the local cluster; 0 for one server
   */
  void run(
      List<ComparisonRow> chosen,
      Path data,
      int nodes,
      String javaOptions,
      Delays delays,
      Duration warmUp,
      Duration round)
      throws Exception {
    // Postfix's and Dovecot's processes do not run as root.
    Files.setPosixFilePermissions(
        Files.createDirectories(data), PosixFilePermissions.fromString("rwxr-xr-x"));
    Procedure.Timing timing =
        new Procedure.Timing(warmUp, round, Duration.ofSeconds(settleSeconds), rounds);
    runOn(
        new ServerSetup(BenchmarkAccounts.warm(), Argon2Cost.NEGLIGIBLE, List.of()),
        chosen.stream().filter(row -> !row.isCold()).toList(),
        data,
        nodes,
        javaOptions,
        delays,
        timing);
    runOn(
        new ServerSetup(
            ComparisonRow.coldAccountsOf(chosen), Argon2Cost.NEGLIGIBLE, ColdAccounts.SETTINGS),
        chosen.stream().filter(ComparisonRow::isCold).toList(),
        data,
        nodes,
        javaOptions,
        delays,
        timing);
  }

  private void runOn(
      ServerSetup setup,
      List<ComparisonRow> chosen,
      Path data,
      int nodes,
      String javaOptions,
      Delays delays,
      Procedure.Timing timing)
      throws Exception {
    if (chosen.isEmpty()) {
      return;
    }
    List<Path> directories =
        Stream.of("staffetta", "baseline", "others").map(data::resolve).toList();
    for (Path directory : directories) {
      Files.createDirectory(directory);
    }
    try (ServerComparison comparison = new ServerComparison()) {
      if (measuresReplicationCost) {
        Path program = ServerProcess.repository();
        comparison.add(
            "three nodes",
            new FreePortCluster(program, directories.get(0), 3, setup, javaOptions, delays));
        comparison.add(
            "one node",
            new FreePortCluster(program, directories.get(1), 1, setup, javaOptions, delays));
      } else if (baseline.isPresent()) {
        comparison.add(
            "Staffetta",
            startBuild(
                ServerProcess.repository(), directories.get(0), nodes, setup, javaOptions, delays));
        comparison.add(
            "baseline",
            startBuild(
                baseline().orElseThrow(),
                directories.get(1),
                nodes,
                setup,
                baselineJavaOptions,
                delays));
      } else {
        comparison.add(
            "Staffetta", StaffettaServer.start(directories.get(0), nodes, setup, javaOptions));
      }
      if (besidePostfixDovecot) {
        comparison.add(
            "Postfix + Dovecot",
            new PostfixDovecot(directories.get(2), setup.accounts(), StaffettaServer.PASSWORD));
      }
      comparison.run(chosen, timing, System.out::println);
    }
    for (Path directory : directories) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** Starts both builds alike: a local cluster has other settings, and no warm-up. */
  private static StaffettaServer startBuild(
      Path program, Path directory, int nodes, ServerSetup setup, String javaOptions, Delays delays)
      throws IOException, InterruptedException {
    if (nodes <= 1) {
      return new StaffettaSingleNode(
          program, directory, setup, StaffettaServer.PASSWORD, javaOptions);
    }
    return new FreePortCluster(
        program,
        directory,
        nodes,
        setup,
        javaOptions.isEmpty() ? FreePortCluster.localClusterOptions(nodes) : javaOptions,
        delays);
  }
}
