package dev.staffetta.cli.domain;

import dev.staffetta.admin.domain.DomainRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.InboundMailRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta domain reports}: shows the DMARC reports received for a domain. */
@Command(
    name = "reports",
    description = {
      "Show the DMARC aggregate reports received for local domains, newest first.",
      "Other servers send reports to the address in the domain's DMARC record, which"
          + " must be a local account."
    })
final class DmarcReportsCommand implements Callable<Integer> {
  private static final List<String> HEADING =
      List.of("DAY", "BY", "CLIENT", "MAILS", "FROM", "DKIM", "SPF", "DONE");

  @Mixin private AdminApiOptions api;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "Show only the reports for this domain.")
  private Optional<String> domain = Optional.empty();

  @Option(names = "--json", description = "Print JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    AdminClient client = api.client();
    List<InboundMailRoutes.ReportBody> reports = new ArrayList<>();
    for (String name : domain.isPresent() ? List.of(domain.get()) : reportedDomains(client)) {
      reports.addAll(client.call(InboundMailRoutes.LIST_DMARC_REPORTS, name));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(reports));
    } else if (reports.isEmpty()) {
      out.println("no reports yet");
    } else {
      List<List<String>> rows = new ArrayList<>(List.of(HEADING));
      reports.forEach(report -> report.mails().forEach(mail -> rows.add(row(report, mail))));
      TablePrinter.print(out, rows);
    }
    out.flush();
    return ExitCodes.SUCCESS;
  }

  private static List<String> row(
      InboundMailRoutes.ReportBody report, InboundMailRoutes.ReportRowBody mail) {
    return List.of(
        report.begin().replaceAll("T.*", ""),
        report.sender(),
        mail.client(),
        Long.toString(mail.count()),
        mail.from(),
        mail.dkim() ? "pass" : "fail",
        mail.spf() ? "pass" : "fail",
        mail.disposition());
  }

  /** The domains that may have reports. */
  private static List<String> reportedDomains(AdminClient client) throws CommandFailedException {
    try {
      return client.call(InboundMailRoutes.LIST_REPORTED_DOMAINS);
    } catch (CommandFailedException refused) {
      // Refused to domain administrators, who have few domains, and during a rolling upgrade.
      return client.list(DomainRoutes.LIST_DOMAINS).toList();
    }
  }
}
