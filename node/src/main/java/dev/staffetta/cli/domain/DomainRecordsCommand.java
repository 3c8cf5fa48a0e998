package dev.staffetta.cli.domain;

import dev.staffetta.admin.domain.DomainRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.dnsrecords.DomainZone;
import dev.staffetta.dnsrecords.ZoneFileFormatter;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta domain records}: prints a domain's DNS records in zone file format. */
@Command(
    name = "records",
    description = "Print all DNS records that a domain needs, in zone file format.")
public final class DomainRecordsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private AdminApiOptions api;

  @Parameters(paramLabel = "NAME", description = "The domain.")
  private String name = "";

  @Override
  public Integer call() throws CommandFailedException {
    print(api.client().call(DomainRoutes.GET_DNS_RECORDS, name), spec.commandLine().getOut());
    return ExitCodes.SUCCESS;
  }

  public static void print(DomainZone zone, PrintWriter out) {
    ZoneFileFormatter.format(zone.domain(), zone.records()).forEach(out::println);
    printUnresponsiveNodes(zone.silent(), out);
  }

  private static void printUnresponsiveNodes(
      java.util.List<String> unresponsiveNodes, PrintWriter out) {
    if (!unresponsiveNodes.isEmpty()) {
      out.println(
          "; Records for these nodes are missing because the nodes are not responding: "
              + String.join(", ", unresponsiveNodes));
    }
  }
}
