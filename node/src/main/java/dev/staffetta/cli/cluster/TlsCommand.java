package dev.staffetta.cli.cluster;

import dev.staffetta.admin.cluster.NodeRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.SubcommandUsage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code staffetta tls}: manages the certificate presented to clients. */
@Command(
    name = "tls",
    description = "Manage the TLS certificate that mail clients see.",
    synopsisSubcommandLabel = "COMMAND")
public final class TlsCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(
      name = "reload",
      description = {
        "Reload the certificate files for new connections.",
        "Applies to all nodes that use the data directory, or to the node given by --url."
            + " Run it on each machine of the cluster."
      })
  void reload(@Mixin AdminApiOptions api) throws CommandFailedException {
    for (AdminClient node : api.reachableClients()) {
      spec.commandLine().getOut().println(node.call(NodeRoutes.RELOAD_TLS).tls());
    }
  }
}
