package dev.staffetta.cli.cluster;

import dev.staffetta.admin.cluster.SendingAddressRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.TablePrinter;
import dev.staffetta.dnsrecords.SendingAddressReport;
import dev.staffetta.dnsrecords.SendingAddressStatus;
import dev.staffetta.dnsrecords.SendingAddressStatus.BlocklistListing;
import dev.staffetta.dnsrecords.SendingAddressStatus.ReverseDns;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code staffetta sending-addresses}: blocklistings and reverse DNS of the source addresses. */
@Command(
    name = "sending-addresses",
    description = {
      "Show blocklistings and reverse DNS of the sending IP addresses.",
      "The exit code is 1 if an address is blocklisted or its reverse DNS is wrong."
    })
public final class SendingAddressesCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions api;

  @Option(names = "--check", description = "Check now instead of showing the last results.")
  private boolean checksNow;

  @Option(names = "--json", description = "Print JSON.")
  private boolean isJson;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    SendingAddressReport report =
        api.client()
            .call(
                checksNow
                    ? SendingAddressRoutes.CHECK_SENDING_ADDRESSES
                    : SendingAddressRoutes.GET_SENDING_ADDRESSES);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(report));
    } else if (report.checkedAt().isEmpty()) {
      out.println("not checked yet; use --check");
    } else if (report.addresses().isEmpty()) {
      out.println("no public sending addresses; behind NAT, set staffetta.domains.addresses");
    } else {
      List<List<String>> rows = new ArrayList<>();
      rows.add(
          List.of("ADDRESS", "EHLO NAME", "POOL", "REVERSE DNS", "LISTED BY", "NO ANSWER FROM"));
      report.addresses().forEach(status -> rows.add(row(status)));
      TablePrinter.print(out, rows);
      printSummary(out, report);
    }
    out.flush();
    return report.problems().isEmpty() ? ExitCodes.SUCCESS : ExitCodes.FAILURE;
  }

  static void printSummary(PrintWriter out, SendingAddressReport report) {
    if (report.addresses().isEmpty()) {
      return;
    }
    out.println();
    out.println(
        "sending addresses: %d checked at %s, %d with problems, %d with failed lookups"
            .formatted(
                report.addresses().size(),
                report.checkedAt().orElseThrow(),
                report.addresses().stream().filter(status -> !status.problems().isEmpty()).count(),
                report.addresses().stream()
                    .filter(SendingAddressesCommand::hasFailedLookups)
                    .count()));
    if (report.blocklistCount() == 0) {
      out.println("  no blocklist is configured, so only reverse DNS was checked");
    }
    report.problems().forEach(problem -> out.println("  " + problem));
  }

  private static boolean hasFailedLookups(SendingAddressStatus status) {
    return !status.unansweredLists().isEmpty() || status.reverseDns() == ReverseDns.UNKNOWN;
  }

  private static List<String> row(SendingAddressStatus status) {
    return List.of(
        status.address(),
        status.ehloName(),
        status.pool().orElse("-"),
        status.reverseDns().toString(),
        join(status.listings().stream().map(BlocklistListing::list).toList()),
        join(status.unansweredLists()));
  }

  private static String join(List<String> names) {
    return names.isEmpty() ? "-" : String.join(", ", names);
  }
}
