package dev.staffetta.load.provider;

import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.load.network.DelayOptions;
import dev.staffetta.load.network.Delays;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code benchmark --provider}. */
public final class ProviderOptions {
  private static final int MIN_ACCOUNTS = 25;

  /** Fewer might all be moved out of an inbox. */
  private static final int MIN_MESSAGES = 10;

  private static final int ROUNDS = 5;
  private static final int CLUSTER_NODES = 3;
  private static final int CLUSTER_DOMAINS = 500;

  /** Three nodes on two cores take too long to fill accounts of the usual size. */
  private static final int CLUSTER_AGED_MEDIAN = 500;

  private enum Side {
    STAFFETTA,
    ENCRYPTED,
    CONTINUOUS,
    BASELINE,
    POSTFIX
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--provider",
      description =
          "Measure only a provider's busy hour: accounts per core, against Postfix + Dovecot"
              + " and any --baseline. Defaults: --accounts 240 --messages 10 --warm-up 90"
              + " --seconds 18 --rounds 5. With --nodes 3, against two replicating Dovecots, and with"
              + " --domains 500 --accounts 500 --warm-up 120 --seconds 15.")
  private boolean isRequested;

  @Option(
      names = "--aged-median",
      paramLabel = "MESSAGES",
      description =
          "With --provider, the median size of the aged accounts (default 8000; 500 with --nodes 3)."
              + " With 0, there are 5000 accounts without old mail.")
  private Optional<Integer> givenAgedMedian = Optional.empty();

  @Option(
      names = "--sides",
      split = ",",
      paramLabel = "SIDE",
      description =
          "With --provider, only these of staffetta, baseline and postfix. Two more run only if"
              + " named: encrypted has encryption at rest, and continuous has continuous backup.")
  private List<Side> sides = List.of();

  @Option(
      names = "--rate",
      description = "With --provider, send this many requests per second instead of searching.")
  private Optional<Double> rate = Optional.empty();

  @Option(
      names = "--steps",
      description =
          "With --provider, steps of --seconds each that search for the highest rate (default 6; 0"
              + " with --nodes 3). With --rate, the same as --rounds (default 1 on one node).")
  private Optional<Integer> steps = Optional.empty();

  @Option(
      names = "--no-hashing",
      description = "With --provider, make all password hashes negligible.")
  private boolean skipsHashing;

  @Option(
      names = "--mail-format",
      description = "With --provider, Dovecot's mdbox (default) or maildir.")
  private Dovecot.MailFormat mailFormat = Dovecot.MailFormat.MDBOX;

  @Option(
      names = "--hibernate",
      description = "With --provider, use Dovecot's imap-hibernate: less memory, more CPU time.")
  private boolean hibernates;

  public boolean isRequested() {
    return isRequested;
  }

  /** Runs the benchmark in an absolute, empty directory, and returns the exit code. */
  public int run(Path data, String javaOptions, Optional<Path> baseline, DelayOptions delays)
      throws Exception {
    int nodes = given("--nodes", 1);
    require(nodes == 1 || nodes == CLUSTER_NODES, "--provider takes --nodes 1 or 3");
    boolean isCluster = nodes > 1;
    int agedMedian =
        givenAgedMedian.orElse(isCluster ? CLUSTER_AGED_MEDIAN : AgedAccount.MEDIAN_MESSAGES);
    require(agedMedian >= 0, "--aged-median must not be negative");
    int messages = given("--messages", Optional.of(MIN_MESSAGES)).orElseThrow();
    require(messages >= MIN_MESSAGES, "--messages must be at least " + MIN_MESSAGES);
    Population population = population(isCluster, agedMedian > 0);
    Plan plan = plan(isCluster, delays);
    Map<String, ProviderServer> servers = servers(nodes, javaOptions, baseline);
    // By default, Java's client generates a second key share for every handshake.
    System.setProperty("jdk.tls.namedGroups", "x25519");
    Map<String, SideResult> results =
        new ProviderBenchmark(
                population, messages, agedMedian, plan, new ProviderReport(System.out::println))
            .run(data, servers);
    return results.values().stream().allMatch(result -> isValid(result, plan)) ? 0 : 1;
  }

  private Population population(boolean isCluster, boolean isAged) {
    int agedAccounts = isCluster ? CLUSTER_DOMAINS : 240;
    int accounts = given("--accounts", isAged ? agedAccounts : 5_000);
    require(
        accounts >= MIN_ACCOUNTS && accounts % Population.CLASSES == 0,
        "--accounts must be a multiple of " + Population.CLASSES + ", at least " + MIN_ACCOUNTS);
    List<Integer> domains =
        given("--domains", List.of(isCluster ? Math.min(CLUSTER_DOMAINS, accounts) : 1));
    require(
        domains.size() == 1 && domains.get(0) >= 1 && domains.get(0) <= accounts,
        "with --provider, --domains takes one number from 1 to --accounts");
    return new Population(
        accounts, domains.get(0), skipsHashing ? Argon2Cost.NEGLIGIBLE : Argon2Cost.DEFAULT);
  }

  private Plan plan(boolean isCluster, DelayOptions delays) {
    int seconds = given("--seconds", isCluster ? 15 : 18);
    int searchSteps = rate.isPresent() ? 0 : steps.orElse(isCluster ? 0 : 6);
    int rounds =
        given("--rounds", rate.isPresent() ? steps.orElse(isCluster ? ROUNDS : 1) : ROUNDS);
    require(
        seconds > 0 && rounds > 0 && rate.orElse(1.0) > 0,
        "--seconds, --rounds and --rate must be positive");
    require(searchSteps >= 0, "--steps must not be negative");
    return new Plan(
        delays.orElse(isCluster ? Delays.CLOUD : Delays.NONE),
        Duration.ofSeconds(given("--warm-up", isCluster ? 120 : 90)),
        searchSteps,
        rounds,
        Duration.ofSeconds(seconds),
        rate);
  }

  /** A failed request costs less than a served one, so it would improve the figures. */
  private static boolean isValid(SideResult result, Plan plan) {
    return result.total().errors().isEmpty()
        && (plan.searchSteps() == 0 || result.highestRate().isPresent());
  }

  private Map<String, ProviderServer> servers(
      int nodes, String javaOptions, Optional<Path> baseline) {
    Map<String, ProviderServer> servers = new LinkedHashMap<>();
    if (sides.isEmpty() || sides.contains(Side.STAFFETTA)) {
      servers.put(
          "Staffetta", new StaffettaProvider(ServerProcess.repository(), nodes, javaOptions));
    }
    if (sides.contains(Side.ENCRYPTED)) {
      servers.put(
          "Staffetta with encryption",
          StaffettaProvider.with(new EncryptionVariant(), nodes, javaOptions));
    }
    if (sides.contains(Side.CONTINUOUS)) {
      servers.put(
          "Staffetta with continuous backup",
          StaffettaProvider.with(new ContinuousBackupVariant(), nodes, javaOptions));
    }
    if (sides.isEmpty() ? baseline.isPresent() : sides.contains(Side.BASELINE)) {
      require(
          baseline.map(ServerProcess::launcher).filter(Files::isExecutable).isPresent(),
          "--baseline must name a distribution or a built checkout");
      servers.put(
          "baseline",
          new StaffettaProvider(
              baseline.orElseThrow(), nodes, given("--baseline-java-options", "")));
    }
    if (sides.isEmpty() || sides.contains(Side.POSTFIX)) {
      require(
          PostfixDovecotProvider.canRun(),
          "the comparison needs root and Debian's postfix, dovecot-imapd, dovecot-lmtpd, rspamd"
              + " and redis-server; --sides staffetta runs without them");
      servers.put(
          "Postfix + Dovecot",
          new PostfixDovecotProvider(new Dovecot(mailFormat, hibernates), nodes > 1));
    }
    return servers;
  }

  /** The value of an option that other benchmarks share, with another default. */
  private <T> T given(String option, T otherwise) {
    return command.commandLine().getParseResult().matchedOptionValue(option, otherwise);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(command.commandLine(), message);
    }
  }
}
