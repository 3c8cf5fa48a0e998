package dev.staffetta.cli.domain;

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

/** {@code staffetta domain records}: what to paste into a domain's zone file. */
@Command(
    name = "records",
    description = "Print all DNS records that a domain needs, in zone file format.")
public final class DomainRecordsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private AdminApiOptions access;

  @Parameters(paramLabel = "NAME", description = "The domain.")
  private String name = "";

  @Override
  public Integer call() throws CommandFailedException {
    print(access.client().domains().records(name), spec.commandLine().getOut());
    return ExitCodes.SUCCESS;
  }

  public static void print(DomainZone zone, PrintWriter out) {
    ZoneFileFormatter.format(zone.domain(), zone.records()).forEach(out::println);
    sayWhoIsSilent(zone.silent(), out);
  }

  private static void sayWhoIsSilent(java.util.List<String> silent, PrintWriter out) {
    if (!silent.isEmpty()) {
      out.println(
          "; Records for these nodes are missing because the nodes are not responding: "
              + String.join(", ", silent));
    }
  }
}
