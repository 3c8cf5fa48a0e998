package dev.staffetta.cli.account;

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

/** {@code staffetta account senders}: manages an account's allow and block lists. */
@Command(
    name = "senders",
    description = "Manage an account's allow list and block list.",
    synopsisSubcommandLabel = "COMMAND")
final class SenderListCommand implements Runnable {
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
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    SenderListRoutes.Lists lists = api.client().call(SenderListRoutes.GET_SENDER_LISTS, address);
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
        "The allow list does not apply to mail that fails DMARC with p=reject."
      })
  void allow(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client()
        .call(
            SenderListRoutes.LIST_SENDER,
            new SenderListRoutes.ListBody(Optional.of("allowed")),
            address,
            sender);
  }

  @Command(name = "block", description = "File a sender's mail in Junk.")
  void block(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client()
        .call(
            SenderListRoutes.LIST_SENDER,
            new SenderListRoutes.ListBody(Optional.of("blocked")),
            address,
            sender);
  }

  @Command(name = "remove", description = "Remove a sender from the lists.")
  void remove(
      @Mixin AdminApiOptions api,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "SENDER", description = SENDER_HELP) String sender)
      throws CommandFailedException {
    api.client().call(SenderListRoutes.UNLIST_SENDER, address, sender);
  }
}
