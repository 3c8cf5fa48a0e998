package dev.staffetta.cli.account;

import dev.staffetta.admin.account.UsageRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.endpoint.CsvLine;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.QuantityFormat;
import dev.staffetta.cli.terminal.TablePrinter;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account usage} and {@code staffetta domain usage}. */
public final class UsageCommands {
  private UsageCommands() {}

  /** Lists accounts. */
  @Command(name = "usage", description = "List the storage that accounts use, and their quotas.")
  static final class OfAccounts implements Callable<Integer> {
    @Mixin private AdminApiOptions access;
    @Mixin private Output output;

    @Option(names = "--domain", paramLabel = "NAME", description = "Only this domain's accounts.")
    private Optional<String> domain = Optional.empty();

    @Override
    public Integer call() throws CommandFailedException {
      output.begin(
          UsageRoutes.AccountUsageBody.COLUMNS, List.of("ACCOUNT", "USED", "QUOTA", "FULL"));
      access
          .client()
          .policy()
          .forEachAccountUsage(
              domain,
              one ->
                  output.add(
                      one,
                      one.cells(),
                      List.of(
                          one.address(),
                          QuantityFormat.bytes(one.usedBytes()),
                          one.quotaBytes().map(QuantityFormat::bytes).orElse("unlimited"),
                          one.quotaBytes()
                              .map(
                                  quota ->
                                      (long) (100.0 * one.usedBytes() / Math.max(1, quota)) + "%")
                              .orElse("-"))));
      return output.end();
    }
  }

  /** Lists domains. */
  @Command(
      name = "usage",
      description = "List the accounts, aliases and storage that domains use, and their limits.")
  public static final class OfDomains implements Callable<Integer> {
    @Mixin private AdminApiOptions access;
    @Mixin private Output output;

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Only this domain.")
    private Optional<String> domain = Optional.empty();

    @Override
    public Integer call() throws CommandFailedException {
      output.begin(
          UsageRoutes.DomainUsageBody.COLUMNS, List.of("DOMAIN", "ACCOUNTS", "ALIASES", "STORAGE"));
      access
          .client()
          .policy()
          .forEachDomainUsage(
              domain,
              one ->
                  output.add(
                      one,
                      one.cells(),
                      List.of(
                          one.domain(),
                          one.accounts() + of(one.maxAccounts()),
                          one.aliases() + of(one.maxAliases()),
                          QuantityFormat.bytes(one.usedBytes())
                              + of(one.maxStorageBytes().map(QuantityFormat::bytes)))));
      return output.end();
    }

    private static String of(Optional<?> limit) {
      return limit.map(most -> " of " + most).orElse("");
    }
  }

  /** Prints a list of any length as a table, as CSV or as JSON. */
  static final class Output {
    private static final int ROWS_PER_BLOCK = 1000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--csv", description = "Print CSV, with sizes in bytes.")
    private boolean isCsv;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    private final List<List<String>> rows = new ArrayList<>();
    private List<String> columns = List.of();
    private TablePrinter table;
    private boolean hasBegun;

    void begin(List<String> csvColumns, List<String> heading) {
      if (isCsv && isJson) {
        throw new ParameterException(spec.commandLine(), "give --csv or --json, not both");
      }
      columns = csvColumns;
      table = new TablePrinter(out(), heading);
    }

    void add(Object body, List<String> cells, List<String> row) {
      if (isJson) {
        out().print((hasBegun ? "," : "[") + AdminJson.write(body));
      } else if (isCsv) {
        printCsvHeading();
        out().println(CsvLine.of(cells));
      } else {
        rows.add(row);
        if (rows.size() == ROWS_PER_BLOCK) {
          table.add(rows);
          rows.clear();
        }
      }
      hasBegun = true;
    }

    int end() {
      if (isJson) {
        out().println(hasBegun ? "]" : "[]");
      } else if (isCsv) {
        printCsvHeading();
      } else {
        table.add(rows);
      }
      out().flush();
      return ExitCodes.SUCCESS;
    }

    /** Not before the first answer, so that a command that fails prints nothing. */
    private void printCsvHeading() {
      if (!hasBegun) {
        out().println(CsvLine.of(columns));
      }
    }

    private PrintWriter out() {
      return spec.commandLine().getOut();
    }
  }
}
