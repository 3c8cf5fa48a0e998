package dev.staffetta.load.spam;

import com.google.common.base.Stopwatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code node/bin/junk-quality}: prints the manual's table of the spam filter's accuracy. */
@Command(
    name = "junk-quality",
    mixinStandardHelpOptions = true,
    description =
        "Measure the spam filter's accuracy by SMTP, on a new node for each row and order.")
public final class SpamFilterAccuracy implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--corpus",
      required = true,
      paramLabel = "DIRECTORY",
      description = "Has directories of .txt messages; those named spam* hold the spam.")
  private Path corpus;

  @Option(
      names = "--row",
      split = ",",
      paramLabel = "ROW",
      description = "Only these of ${COMPLETION-CANDIDATES}.")
  private List<Scenario> rows = List.of();

  @Option(names = "--orders", description = "Random orders (default ${DEFAULT-VALUE}).")
  private int orders = 5;

  @Option(names = "--seed", description = "The first order's seed (default ${DEFAULT-VALUE}).")
  private int firstSeed = 1;

  @Option(
      names = "--messages",
      description = "Messages measured in each run (default ${DEFAULT-VALUE}).")
  private int messages = 1500;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new SpamFilterAccuracy())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    List<CorpusMessage> all = CorpusMessage.listAll(corpus);
    int needed = Scenario.HISTORY_MESSAGES + messages;
    if (orders < 1 || messages < 1) {
      throw new ParameterException(spec.commandLine(), "--orders and --messages must be positive");
    } else if (all.size() < needed) {
      throw new ParameterException(
          spec.commandLine(), corpus + " has " + all.size() + " messages; needed are " + needed);
    }
    Map<Scenario, Accuracy> worst = new EnumMap<>(Scenario.class);
    for (int seed = firstSeed; seed < firstSeed + orders; seed++) {
      List<CorpusMessage> order = new ArrayList<>(all);
      Collections.shuffle(order, new Random(seed));
      for (Scenario row : rows.isEmpty() ? List.of(Scenario.values()) : rows) {
        worst.merge(row, measure(row, seed, order.subList(0, needed)), Accuracy::worst);
      }
    }
    System.out.printf("| worst of %d orders | spam caught | false positives |%n", orders);
    System.out.println("| --- | --- | --- |");
    worst.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingDouble(Accuracy::caught)))
        .forEach(row -> System.out.println(tableRow(row.getKey().description(), row.getValue())));
    return 0;
  }

  private static Accuracy measure(Scenario row, int seed, List<CorpusMessage> order)
      throws Exception {
    Stopwatch time = Stopwatch.createStarted();
    try (FilteringNode node = new FilteringNode()) {
      Accuracy accuracy =
          row.run(
              node,
              order.subList(0, Scenario.HISTORY_MESSAGES),
              order.subList(Scenario.HISTORY_MESSAGES, order.size()));
      System.err.println(tableRow(row + ", seed " + seed + ", " + time, accuracy));
      return accuracy;
    }
  }

  private static String tableRow(String name, Accuracy accuracy) {
    return String.format(
        Locale.ROOT,
        "| %s | %.1f %% | %.2f %% |",
        name,
        100 * accuracy.caught(),
        100 * accuracy.falsePositives());
  }
}
