package dev.staffetta.cli.domain;

import dev.staffetta.admin.account.DomainSenderListRoutes;
import dev.staffetta.admin.account.SenderListRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.SubcommandUsage;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta domain senders}: manages a domain's allow and block lists. */
@Command(
    name = "senders",
    description = "Manage the allow list and block list of a whole domain.",
    synopsisSubcommandLabel = "COMMAND")
final class DomainSendersCommand implements Runnable {
  private static final String SENDER_HELP = "An address, or a domain including its subdomains.";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "list", description = "List the allowed and blocked senders.")
  void list(
      @Mixin AdminApiOptions api,
      @Option(names = "--json", description = "Print JSON.") boolean isJson,
      @Parameters(paramLabel = "NAME", description = "The domain.") String domain)
      throws CommandFailedException {
    SenderListRoutes.Lists lists =
        api.client().call(DomainSenderListRoutes.GET_DOMAIN_SENDER_LISTS, domain);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(lists));
    } else {
      lists.allowed().forEach(entry -> out.println("allowed " + entry));
      lists.blocked().forEach(entry -> out.println("blocked " + entry));
    }
  }

  @Command(
      name = "allow",
      description = {
        "Keep a sender's mail out of Junk.",
        "The allow list applies only if SPF or DKIM passes for the From domain. A user's own block"
            + " list takes precedence."
      })
  void allow(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "NAME", description = "The domain.") String domain,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client()
        .call(
            DomainSenderListRoutes.LIST_DOMAIN_SENDER,
            new SenderListRoutes.ListBody(Optional.of("allowed")),
            domain,
            sender);
  }

  @Command(
      name = "block",
      description = "File a sender's mail in Junk, also for users who allow the sender.")
  void block(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "NAME", description = "The domain.") String domain,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client()
        .call(
            DomainSenderListRoutes.LIST_DOMAIN_SENDER,
            new SenderListRoutes.ListBody(Optional.of("blocked")),
            domain,
            sender);
  }

  @Command(name = "remove", description = "Remove a sender from the lists.")
  void remove(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "NAME", description = "The domain.") String domain,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client().call(DomainSenderListRoutes.UNLIST_DOMAIN_SENDER, domain, sender);
  }
}
