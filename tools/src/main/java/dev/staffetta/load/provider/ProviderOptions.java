package dev.staffetta.load.provider;

import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.aged.AgedAccount;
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

  private enum Side {
    STAFFETTA,
    UNFILTERED,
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
              + " --seconds 18.")
  private boolean isRequested;

  @Option(
      names = "--aged-median",
      paramLabel = "MESSAGES",
      description =
          "With --provider, the median size of the aged accounts (default ${DEFAULT-VALUE})."
              + " With 0, there are 5000 accounts without old mail.")
  private int agedMedian = AgedAccount.MEDIAN_MESSAGES;

  @Option(
      names = "--sides",
      split = ",",
      paramLabel = "SIDE",
      description =
          "With --provider, only these of staffetta, baseline, postfix and unfiltered, which is"
              + " Staffetta without its spam filter and runs only if named.")
  private List<Side> sides = List.of();

  @Option(
      names = "--rate",
      description = "With --provider, send this many requests per second instead of searching.")
  private Optional<Double> rate = Optional.empty();

  @Option(
      names = "--steps",
      description = "With --provider, steps of --seconds each (default 6; 1 with --rate).")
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
  public int run(Path data, String javaOptions, Optional<Path> baseline) throws Exception {
    int accounts = given("--accounts", agedMedian > 0 ? 240 : 5_000);
    require(agedMedian >= 0, "--aged-median must not be negative");
    int messages = given("--messages", Optional.of(MIN_MESSAGES)).orElseThrow();
    int seconds = given("--seconds", 18);
    require(
        accounts >= MIN_ACCOUNTS && accounts % Population.CLASSES == 0,
        "--accounts must be a multiple of " + Population.CLASSES + ", at least " + MIN_ACCOUNTS);
    require(messages >= MIN_MESSAGES, "--messages must be at least " + MIN_MESSAGES);
    require(
        seconds > 0 && steps.orElse(1) > 0 && rate.orElse(1.0) > 0,
        "--seconds, --steps and --rate must be positive");
    require(given("--nodes", 1) == 1, "--provider measures one node");
    Map<String, ProviderServer> servers = servers(javaOptions, baseline);
    Plan plan =
        new Plan(
            Duration.ofSeconds(given("--warm-up", 90)),
            steps.orElse(rate.isPresent() ? 1 : 6),
            Duration.ofSeconds(seconds),
            rate);
    Population population =
        new Population(accounts, skipsHashing ? Argon2Cost.NEGLIGIBLE : Argon2Cost.DEFAULT);
    // By default, Java's client generates a second key share for every handshake.
    System.setProperty("jdk.tls.namedGroups", "x25519");
    Map<String, Step> results =
        new ProviderBenchmark(
                population, messages, agedMedian, plan, new ProviderReport(System.out::println))
            .run(data, servers);
    return results.size() == servers.size() ? 0 : 1;
  }

  private Map<String, ProviderServer> servers(String javaOptions, Optional<Path> baseline) {
    Map<String, ProviderServer> servers = new LinkedHashMap<>();
    if (sides.isEmpty() || sides.contains(Side.STAFFETTA)) {
      servers.put("Staffetta", new StaffettaProvider(ServerProcess.repository(), javaOptions));
    }
    if (sides.contains(Side.UNFILTERED)) {
      servers.put("Staffetta without its spam filter", StaffettaProvider.unfiltered(javaOptions));
    }
    if (sides.isEmpty() ? baseline.isPresent() : sides.contains(Side.BASELINE)) {
      require(
          baseline.map(ServerProcess::launcher).filter(Files::isExecutable).isPresent(),
          "--baseline must name a distribution or a built checkout");
      servers.put(
          "baseline",
          new StaffettaProvider(baseline.orElseThrow(), given("--baseline-java-options", "")));
    }
    if (sides.isEmpty() || sides.contains(Side.POSTFIX)) {
      require(
          PostfixDovecotProvider.canRun(),
          "the comparison needs root and Debian's postfix, dovecot-imapd, dovecot-lmtpd, rspamd"
              + " and redis-server; --sides staffetta runs without them");
      servers.put(
          "Postfix + Dovecot", new PostfixDovecotProvider(new Dovecot(mailFormat, hibernates)));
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
