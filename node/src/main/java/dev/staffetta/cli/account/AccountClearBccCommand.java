package dev.staffetta.cli.account;

import dev.staffetta.admin.account.SecureAccountRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account clear-bcc}: removes the addresses that identities add to messages. */
@Command(
    name = "clear-bcc",
    description = {
      "Remove the Bcc and Reply-To addresses from an account's identities.",
      "Webmail and other JMAP clients add them to every message. Names and signatures are kept."
    })
final class AccountClearBccCommand implements Callable<Integer> {

  @Mixin private AdminApiOptions api;

  @Parameters(paramLabel = "ADDRESS", description = "The account.")
  private String address = "";

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    api.client().call(SecureAccountRoutes.CLEAR_IDENTITY_RECIPIENTS, address);
    spec.commandLine()
        .getOut()
        .println(address + ": no identity has a Bcc or Reply-To address now");
    return ExitCodes.SUCCESS;
  }
}
