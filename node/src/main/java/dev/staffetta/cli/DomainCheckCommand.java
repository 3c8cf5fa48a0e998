package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.zone.DomainCheckFinding;
import dev.staffetta.zone.DomainCheckReport;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code staffetta domain check}: checks a domain's DNS records and its reachability from outside.
 */
@Command(
    name = "check",
    description = {
      "Asks DNS for every record that a domain should have, and says which are right, missing or"
          + " wrong, and what to write.",
      "It also tries what other servers would: whether the nodes are reached on the port of SMTP,"
          + " whether the policy on TLS (MTA-STS) can be fetched by HTTPS with a certificate that"
          + " others believe, and whether the nodes are on a list that 'incoming.lists' names.",
      "The exit code is 1 when something is missing or wrong without which mail does not come or is"
          + " taken for junk, and when no name server answers."
    })
final class DomainCheckCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private AdminApiOptions access;

  @Parameters(paramLabel = "NAME", description = "The domain.")
  private String name = "";

  @Option(names = "--json", description = "Writes JSON.")
  private boolean isJson;

  @Override
  public Integer call() throws CommandFailedException {
    DomainCheckReport report = access.client().domains().check(name);
    PrintWriter out = spec.commandLine().getOut();
    boolean isAnswered =
        report.findings().stream().anyMatch(one -> one.state() != DomainCheckFinding.State.UNKNOWN);
    if (isJson) {
      out.println(AdminJson.write(report));
    } else if (isAnswered) {
      print(report, out);
    }
    out.flush();
    if (!isAnswered) {
      throw new CommandFailedException(
          ("no name server answers, so nothing can be said of %s: %s; mend the node's way to DNS,"
                  + " or name other servers in 'relay.dns.servers', and type the same again")
              .formatted(
                  name,
                  report.findings().stream()
                      .findFirst()
                      .map(DomainCheckFinding::remark)
                      .orElse("no node")));
    }
    return report.right() ? Staffetta.DONE : Staffetta.FAILED;
  }

  private static void print(DomainCheckReport report, PrintWriter out) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("STATE", "RECORD", "NAME", "REMARK"));
    report.findings().forEach(one -> rows.add(row(one)));
    TablePrinter.print(out, rows);
    List<String> lines =
        report.findings().stream().flatMap(one -> one.write().stream()).distinct().toList();
    if (!lines.isEmpty()) {
      out.println();
      out.println("To write, in the place of what is there of the same name and type:");
      lines.forEach(line -> out.println("  " + line));
    }
    if (!report.silent().isEmpty()) {
      out.println();
      out.println(
          "Not checked, since they do not answer now: " + String.join(", ", report.silent()));
    }
  }

  private static List<String> row(DomainCheckFinding finding) {
    String state = finding.state().name().toLowerCase(Locale.ROOT);
    boolean isRight = finding.state() == DomainCheckFinding.State.RIGHT;
    return List.of(
        isRight || finding.needed() ? state : state + " (better with it)",
        finding.what(),
        finding.name(),
        finding.remark());
  }
}
