package dev.staffetta.cli.account;

import dev.staffetta.admin.account.IdentityRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account rename}: gives an account another address. */
@Command(
    name = "rename",
    description = {
      "Give an account another address, in the same or another hosted domain.",
      "Mail, passwords, scripts and settings stay, and the old address becomes an alias. Open sessions end; the user logs in with the new address."
    })
final class AccountRenameCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private AdminApiOptions api;

  @Parameters(index = "0", paramLabel = "OLD", description = "The account's address.")
  private String from = "";

  @Parameters(index = "1", paramLabel = "NEW", description = "Its new address.")
  private String to = "";

  @Override
  public Integer call() throws CommandFailedException {
    boolean isChanged =
        api.client()
            .call(
                IdentityRoutes.RENAME_ACCOUNT, new IdentityRoutes.RenameBody(Optional.of(to)), from)
            .changed();
    spec.commandLine()
        .getOut()
        .println(
            isChanged
                ? "%s is now %s; the old address is an alias".formatted(from, to)
                : "the account already has the address " + to);
    return ExitCodes.SUCCESS;
  }
}
