package dev.staffetta.nemesis;

import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.EmptyDirectoryConverter;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.nemesis.fault.CrashLogCheck;
import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.model.ModelRun;
import dev.staffetta.nemesis.mutant.Mutant;
import dev.staffetta.nemesis.mutant.MutantBuild;
import dev.staffetta.nemesis.relay.RelayPlan;
import dev.staffetta.nemesis.relay.RelayRun;
import dev.staffetta.nemesis.standby.TwoSites;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The nemesis' command line; {@code node/bin/nemesis --help} shows it. */
@Command(
    name = "nemesis",
    mixinStandardHelpOptions = true,
    description =
        "Starts a cluster on loopback, injects faults under load, and checks the clients'"
            + " history against the guarantees. On a violation, exits with 1 and keeps the logs"
            + " and the history.")
public final class NemesisCommand implements Callable<Integer> {
  private static final String TINY_SEGMENTS =
      "-Ddev.staffetta.segment-capacity=2 -Ddev.staffetta.segment-cache-bytes=0";

  @Option(
      names = "--rounds",
      description = "Number of rounds (default ${DEFAULT-VALUE}).",
      defaultValue = "5")
  private int rounds;

  @Option(
      names = "--nodes",
      description = "Number of nodes, 1 to 5 (default ${DEFAULT-VALUE}).",
      defaultValue = "3")
  private int nodes;

  @Option(
      names = "--accounts",
      description = "Number of accounts (default ${DEFAULT-VALUE}).",
      defaultValue = "6")
  private int accounts;

  @Option(
      names = "--faults",
      split = ",",
      description = "Faults to inject: ${COMPLETION-CANDIDATES} (default: all).",
      defaultValue = "KILL,STOP,CUT,DISK,SLOW,RESTART,AWAY,FLIP,LOSE,POWER,SPLIT")
  private List<FaultKind> faults = List.of();

  @Option(
      names = "--faults-per-round",
      description = "Number of faults in each round (default ${DEFAULT-VALUE}).",
      defaultValue = "3")
  private int faultsPerRound;

  @Option(names = "--seed", description = "Random seed (default: a new one, which is printed).")
  private long seed = System.nanoTime();

  @Option(
      names = "--directory",
      converter = EmptyDirectoryConverter.class,
      description =
          "New or empty data directory, deleted if the run passes (default: a new one in /tmp).")
  private Path directory;

  @Option(names = "--keep-going", description = "Continue after a round with violations.")
  private boolean keepGoing;

  @Option(
      names = "--tiny-segments",
      description =
          "Run the nodes with two messages per segment and no segment cache, so that every"
              + " mailbox behaves like a large one.")
  private boolean hasTinySegments;

  @Option(names = "--java-options", description = "Further JVM options for the nodes.")
  private String nodeJavaOptions = "";

  @Option(
      names = "--aged-median",
      paramLabel = "MESSAGES",
      description =
          "Median size of the aged accounts of --reconnect, --overload and --soak (default"
              + " ${DEFAULT-VALUE}); 0 leaves them empty.")
  private int agedMedian = AgedAccount.MEDIAN_MESSAGES;

  @Option(
      names = "--backups",
      description = "Take a backup during each fault, restore it into a new cluster, and check it.")
  private boolean takesBackups;

  @Option(
      names = "--encrypted",
      description =
          "Encrypt the cluster, and begin to rotate its data key before each fault."
              + " With --standby, give each site a master key.")
  private boolean isEncrypted;

  @Option(
      names = "--mutant",
      description =
          "Run with a deliberate bug that the checker should detect. One of:"
              + " ${COMPLETION-CANDIDATES}.")
  private Mutant mutant;

  @Option(
      names = "--double-faults",
      arity = "0..1",
      split = ",",
      paramLabel = "RECOVERY",
      description =
          "Strike again inside a recovery, in each of --rounds (default 3). Recoveries:"
              + " ${COMPLETION-CANDIDATES} (default: all).")
  private List<Recovery> recoveries = List.of();

  @Option(
      names = "--model",
      paramLabel = "SEEDS",
      description = "Try the features against each other, in this many histories from --seed on.")
  private Optional<Integer> modelSeeds = Optional.empty();

  @Option(names = "--no-shrinking", description = "With --model, print failed histories whole.")
  private boolean skipsShrinking;

  @Option(
      names = "--recovery",
      description = "Measure the failover time of a killed node's mailboxes.")
  private boolean measuresRecovery;

  @Option(
      names = "--growth",
      description = "Resize the cluster from one node to three, five, and three again.")
  private boolean resizesCluster;

  @Option(
      names = "--lose-nodes",
      paramLabel = "2|3",
      description = "Lose this many of five nodes for good, and recover their partitions.")
  private Optional<Integer> lostNodes = Optional.empty();

  @Option(names = "--at-once", description = "With --lose-nodes 3, lose a majority at one moment.")
  private boolean losesAtOnce;

  @Option(
      names = "--standby",
      description =
          "Lose a site under load, promote its standby, fail back, and switch back. Needs"
              + " SeaweedFS, mbsync and vdirsyncer.")
  private boolean losesSite;

  @Option(names = "--split-brain", description = "Isolate leaders while clients write to them.")
  private boolean splitsBrain;

  @Option(
      names = "--splits",
      description =
          "Split partitions, injecting each of --faults at each step; with --relay, under"
              + " the full relay load. Implied by --mutant no_epoch_check.")
  private boolean splitsPartitions;

  @Option(
      names = "--steps",
      split = ",",
      description =
          "Steps for --splits: none, slow, propose, apply, checkpoint, parent_write,"
              + " first_election, clean_up, missed, rebuilt (default: all).")
  private List<String> steps = List.of();

  @Option(
      names = "--scale-out",
      description =
          "Upgrade and fill a cluster of the previous release, grow it to 18 partitions and"
              + " five nodes in three zones, and fail one zone.")
  private boolean scalesOut;

  @Option(
      names = "--gigabytes",
      description = "Amount of mail for --scale-out (default ${DEFAULT-VALUE}).",
      defaultValue = "5")
  private double gigabytes;

  @Option(
      names = "--large-cluster",
      description =
          "Grow to --nodes (default 12) in network namespaces, lose a zone, upgrade, back up,"
              + " and restore into five nodes. Needs root and HAProxy.")
  private boolean runsLargeCluster;

  @Option(
      names = "--partitions",
      description = "Number of partitions for --large-cluster (default ${DEFAULT-VALUE}).",
      defaultValue = "192")
  private int partitions;

  @Spec private CommandSpec command;

  @Option(
      names = "--stale-writer",
      description =
          "Let a node that was marked down regain leadership with stale actors. Implied by"
              + " --mutant no_fencing.")
  private boolean wakesStaleWriters;

  @Option(
      names = "--stale-reader",
      description =
          "Read from a leader that does not know yet that it was replaced. Implied by"
              + " --mutant no_read_barrier.")
  private boolean readsFromStaleLeaders;

  @Option(
      names = "--rolling-restart",
      description = "Restart the nodes one at a time with SIGTERM, --rounds times.")
  private boolean restarts;

  @Option(
      names = "--upgrade",
      description = "Upgrade from the previous release, roll back, upgrade again and finalize.")
  private boolean upgrades;

  @Option(
      names = "--tiebreaker",
      description = "Measure latency at two sites, with and without a delay to their tiebreaker.")
  private boolean measuresTiebreaker;

  @Option(
      names = "--sick-node",
      arity = "0..1",
      split = ",",
      description =
          "Degrade one node per round; the others must stay in service. Faults:"
              + " ${COMPLETION-CANDIDATES} (default: all).")
  private List<SickNodeFaults.Kind> sickNodeFaults = List.of();

  @Option(
      names = "--fault-seconds",
      description = "Maximum duration of a --sick-node fault (default ${DEFAULT-VALUE}).",
      defaultValue = "26")
  private int faultSeconds;

  @Option(
      names = "--previous-release",
      description =
          "Start --recovery, --sick-node, --reconnect, --large-cluster or --model on the previous release.")
  private boolean usesPreviousRelease;

  @Option(
      names = "--reconnect",
      description =
          "Kill a node that has a session for each account; all reconnect to the other"
              + " nodes at once.")
  private boolean reconnects;

  @Option(
      names = "--sessions",
      description = "Sessions for --reconnect, spread over the accounts (default: one for each).")
  private Optional<Integer> sessions = Optional.empty();

  @Option(
      names = "--no-hashing",
      description = "With --reconnect, make the password hashes negligible.")
  private boolean skipsHashing;

  @Option(
      names = "--noisy-neighbour",
      description =
          "Flood one account with reads, then with large messages; other accounts must not"
              + " be affected.")
  private boolean floodsOneAccount;

  @Option(
      names = "--groupware",
      description =
          "Write cards, schedule meetings and book a room during --rounds faults; then restore a backup.")
  private boolean usesGroupware;

  @Option(names = "--overload", description = "Send mail at three times the cluster's capacity.")
  private boolean overloads;

  @Option(
      names = "--load-seconds",
      description =
          "Duration of each --noisy-neighbour flood (default 26), or of --overload (default"
              + " 300).")
  private Optional<Integer> loadSeconds = Optional.empty();

  @Option(
      names = "--soak",
      paramLabel = "MINUTES",
      description =
          "Run a light load with faults; heap, threads, descriptors and latency must not"
              + " grow.")
  private Optional<Integer> soakMinutes = Optional.empty();

  @Option(
      names = "--kills",
      description = "Number of kills for --recovery and --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int kills;

  @Option(
      names = "--relay",
      description = "Relay outbound mail to failing destinations while nodes are killed.")
  private boolean relays;

  @Option(names = "--holds", description = "With --relay, also hold and release the senders.")
  private boolean holdsSenders;

  @Option(
      names = "--messages",
      description = "Number of messages for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "10000")
  private int messages;

  @Option(
      names = "--destinations",
      description = "Destination domains for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "50")
  private int destinations;

  @Option(
      names = "--kill-every",
      description = "Seconds between kills for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int killEverySeconds;

  @Option(
      names = "--away",
      description = "Seconds of a destination's outage for --relay (default ${DEFAULT-VALUE}).",
      defaultValue = "30")
  private int awaySeconds;

  @Option(
      names = "--forget-every",
      description =
          "With --relay, destinations lose every Nth accepted message, which the checker"
              + " should detect.")
  private int forgetEvery;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (runsLargeCluster && !isGiven("--nodes")) {
      nodes = 12;
    } else if (lostNodes.isPresent()) {
      nodes = LostNodesScenario.NODES;
    }
    if (losesSite && !TwoSites.missingPrograms().isEmpty()) {
      System.err.printf(
          "nemesis: --standby needs %s; run '.ci/install-tools --release'%n",
          String.join(" and ", TwoSites.missingPrograms()));
      return CommandLine.ExitCode.USAGE;
    }
    Path data =
        directory == null ? Files.createTempDirectory("nemesis") : directory.toAbsolutePath();
    System.out.printf("nemesis: seed %d, %d nodes, data in %s%n", seed, nodes, data);
    System.setProperty(
        ProcessCluster.JAVA_OPTIONS_PROPERTY,
        hasTinySegments ? TINY_SEGMENTS + " " + nodeJavaOptions : nodeJavaOptions);
    boolean hasPassed;
    List<Violation> crashes;
    try {
      Optional<Scenario> scenario = scenario(data);
      if (scenario.isPresent()) {
        hasPassed = play(scenario.get());
      } else {
        hasPassed = modelSeeds.isPresent() ? model(data) : relays ? relay(data) : rounds(data);
      }
    } finally {
      // A crash may also explain why the scenario has thrown.
      crashes = Files.isDirectory(data) ? CrashLogCheck.run(data) : List.of();
      crashes.forEach(crash -> say("  " + crash));
    }
    if (!hasPassed || !crashes.isEmpty()) {
      String cause = hasPassed ? ", because the nodes' logs show crashes" : "";
      say("nemesis: seed " + seed + ": FAILED" + cause);
      return 1;
    }
    say("nemesis: seed " + seed + ": all promises hold");
    delete(data);
    return 0;
  }

  private String javaOptions(Path data) throws IOException {
    return mutant == null
        ? ""
        : MutantBuild.javaOption(mutant, ServerProcess.repository(), data.resolve("mutant"));
  }

  private Optional<Scenario> scenario(Path data) throws IOException, InterruptedException {
    if (isGiven("--double-faults")) {
      List<Recovery> planned =
          Recovery.ofSeed(
              seed,
              isGiven("--rounds") ? rounds : 3,
              recoveries.isEmpty() ? List.of(Recovery.values()) : recoveries);
      return Optional.of(
          new DoubleFaultScenario(data, planned, seed, javaOptions(data), NemesisCommand::say));
    } else if (measuresRecovery) {
      return Optional.of(
          new FailoverScenario(program(), data, nodes, kills, seed, NemesisCommand::say));
    } else if (isGiven("--sick-node")) {
      List<SickNodeFaults.Kind> kinds =
          sickNodeFaults.isEmpty() ? List.of(SickNodeFaults.Kind.values()) : sickNodeFaults;
      SickNodeScenario.Plan plan =
          new SickNodeScenario.Plan(
              kinds,
              isGiven("--rounds") ? rounds : kinds.size(),
              Duration.ofSeconds(faultSeconds),
              seed);
      return Optional.of(new SickNodeScenario(program(), data, plan, NemesisCommand::say));
    } else if (usesGroupware) {
      return Optional.of(new GroupwareScenario(data, rounds, seed, NemesisCommand::say));
    } else if (reconnects) {
      ReconnectScenario.Plan plan =
          new ReconnectScenario.Plan(
              AgedAccount.population(accounts, agedMedian, seed),
              sessions.orElse(accounts),
              skipsHashing ? Argon2Cost.NEGLIGIBLE : Argon2Cost.DEFAULT);
      return Optional.of(new ReconnectScenario(program(), data, plan, NemesisCommand::say));
    } else if (floodsOneAccount) {
      Duration time = Duration.ofSeconds(loadSeconds.orElse(26));
      return Optional.of(
          new NoisyNeighbourScenario(program(), data, time, seed, NemesisCommand::say));
    } else if (overloads) {
      Duration time = Duration.ofSeconds(loadSeconds.orElse(300));
      return Optional.of(
          new OverloadScenario(program(), data, time, agedMedian, seed, NemesisCommand::say));
    } else if (soakMinutes.isPresent()) {
      if (soakMinutes.get() < 1) {
        throw new ParameterException(command.commandLine(), "--soak: at least 1 minute");
      }
      Duration time = Duration.ofMinutes(soakMinutes.get());
      return Optional.of(new SoakScenario(data, time, agedMedian, seed, NemesisCommand::say));
    } else if (lostNodes.isPresent()) {
      if (lostNodes.get() != 2 && lostNodes.get() != 3) {
        throw new ParameterException(command.commandLine(), "--lose-nodes: 2 or 3");
      }
      return Optional.of(
          new LostNodesScenario(data, lostNodes.get(), losesAtOnce, seed, NemesisCommand::say));
    } else if (losesSite) {
      return Optional.of(new StandbyScenario(data, isEncrypted, seed, NemesisCommand::say));
    } else if (measuresTiebreaker) {
      return Optional.of(new TiebreakerScenario(data, accounts, seed, NemesisCommand::say));
    } else if (resizesCluster) {
      return Optional.of(new ClusterResizeScenario(data, accounts, seed, NemesisCommand::say));
    } else if (runsLargeCluster) {
      if (nodes % 3 != 0 || nodes < 6 || nodes > 30) {
        throw new ParameterException(
            command.commandLine(), "--nodes: a multiple of 3, from 6 to 30");
      }
      return Optional.of(
          new LargeClusterScenario(
              data,
              new LargeClusterScenario.Plan(program(), nodes, partitions, accounts, seed),
              NemesisCommand::say));
    } else if (scalesOut) {
      return Optional.of(
          new ScaleOutScenario(data, nodes, accounts, gigabytes, seed, NemesisCommand::say));
    } else if (splitsPartitions || (mutant == Mutant.NO_EPOCH_CHECK && !isAnythingElse())) {
      RelayPlan load = relays ? relayPlan() : RelayPlan.light(nodes, seed);
      return Optional.of(
          new SplitScenario(data, splitFaults(), load, javaOptions(data), NemesisCommand::say));
    } else if (splitsBrain) {
      return Optional.of(
          new SplitBrainScenario(
              data, nodes, rounds, seed, javaOptions(data), NemesisCommand::say));
    } else if (wakesStaleWriters || (mutant == Mutant.NO_FENCING && !isAnythingElse())) {
      return Optional.of(
          new StaleWriterScenario(data, rounds, seed, javaOptions(data), NemesisCommand::say));
    } else if (readsFromStaleLeaders || (mutant == Mutant.NO_READ_BARRIER && !isAnythingElse())) {
      return Optional.of(
          new StaleReaderScenario(data, rounds, javaOptions(data), NemesisCommand::say));
    } else if (restarts) {
      return Optional.of(
          new RollingRestartScenario(data, nodes, accounts, rounds, seed, NemesisCommand::say));
    } else if (upgrades) {
      return Optional.of(new UpgradeScenario(data, nodes, accounts, seed, NemesisCommand::say));
    }
    return Optional.empty();
  }

  private boolean isGiven(String option) {
    return command.commandLine().getParseResult().hasMatchedOption(option);
  }

  private Path program() throws IOException, InterruptedException {
    return usesPreviousRelease
        ? PreviousRelease.build(NemesisCommand::say)
        : ServerProcess.repository();
  }

  private List<SplitFault> splitFaults() {
    if (!splitsPartitions) {
      return Collections.nCopies(rounds, new SplitFault.Slow());
    }
    List<SplitFault> all = SplitFault.all(faults, new Random(seed));
    for (String step : steps) {
      if (all.stream().noneMatch(fault -> fault.word().equals(step))) {
        throw new ParameterException(
            command.commandLine(), "--steps: " + step + " is unknown, or needs other --faults");
      }
    }
    return all.stream().filter(fault -> steps.isEmpty() || steps.contains(fault.word())).toList();
  }

  private boolean isAnythingElse() {
    return restarts || upgrades || relays;
  }

  private static void say(String line) {
    System.out.println(line);
  }

  private boolean play(Scenario scenario) throws IOException, InterruptedException {
    try (scenario) {
      List<Violation> violations = scenario.runAndCheckStore();
      if (!violations.isEmpty()) {
        scenario.report(violations);
        say("nemesis: seed " + seed + ": " + violations.size() + " VIOLATIONS");
      }
      return violations.isEmpty();
    }
  }

  private boolean model(Path data) throws IOException, InterruptedException {
    try (ModelRun run = new ModelRun(program(), data, nodes, NemesisCommand::say)) {
      return run.run(seed, modelSeeds.orElseThrow(), !skipsShrinking).isEmpty();
    }
  }

  private RelayPlan relayPlan() {
    return new RelayPlan(
        nodes,
        messages,
        destinations,
        kills,
        Duration.ofSeconds(killEverySeconds),
        Duration.ofSeconds(awaySeconds),
        forgetEvery,
        holdsSenders,
        seed);
  }

  private boolean relay(Path data) throws IOException, InterruptedException {
    try (RelayRun run = new RelayRun(data, relayPlan(), javaOptions(data), NemesisCommand::say)) {
      return run.run().isEmpty();
    }
  }

  private boolean rounds(Path data) throws IOException, InterruptedException {
    int broken = 0;
    try (FaultRoundRunner run =
        new FaultRoundRunner(
            data,
            nodes,
            accounts,
            faults,
            seed,
            javaOptions(data),
            isEncrypted,
            NemesisCommand::say)) {
      if (takesBackups) {
        run.takeBackups();
      }
      for (int round = 1; round <= rounds && (broken == 0 || keepGoing); round++) {
        List<Violation> violations = run.run(round, faultsPerRound);
        if (!violations.isEmpty()) {
          broken++;
          System.out.println("nemesis: seed " + seed + ", round " + round + ":");
          run.report(violations);
        }
      }
    }
    System.out.printf("nemesis: seed %d: %d of %d rounds broke a promise%n", seed, broken, rounds);
    return broken == 0;
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  public static void main(String... arguments) {
    CommandLine command =
        new CommandLine(new NemesisCommand()).setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(command.execute(arguments));
  }
}
