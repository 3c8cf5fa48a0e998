package dev.staffetta.cli.account;

import dev.staffetta.admin.account.AccountRoutes;
import dev.staffetta.admin.account.SecureAccountRoutes;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.cli.terminal.PasswordInput;
import dev.staffetta.cli.terminal.QuantityFormat;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account secure}: locks an intruder out of an account. */
@Command(
    name = "secure",
    description = {
      "Lock an intruder out of a compromised account.",
      "Sets a new password, and ends all sessions, app passwords, second factors, links, scheduled messages and the admin API tokens and roles that the account created. Turns off and lists what passed its mail on or gave access to it: forwards, Sieve scripts that redirect, Bcc addresses and shared folders. Without --password-stdin, a password is generated and printed."
    })
final class AccountSecureCommand implements Callable<Integer> {

  @Mixin private AdminApiOptions api;
  @Mixin private PasswordInput password;

  @Parameters(paramLabel = "ADDRESS", description = "The account.")
  private String address = "";

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    SecureAccountRoutes.SecuredAccount secured =
        api.client()
            .call(
                SecureAccountRoutes.SECURE_ACCOUNT,
                new AccountRoutes.PasswordBody(
                    password.isGiven() ? Optional.of(password.read(address)) : Optional.empty()),
                address);
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        address
            + ": password changed, all sessions ended, "
            + QuantityFormat.count(secured.removedAppPasswords(), "app password")
            + " removed");
    secured.password().ifPresent(generated -> out.println("New password: " + generated));
    if (secured.removedPasskeys() > 0) {
      out.println(
          "Removed "
              + QuantityFormat.count(secured.removedPasskeys(), "passkey")
              + "; the user must add their own again.");
    }
    secured.revokedTokens().forEach(name -> out.println("Revoked token: " + name));
    out.println(
        secured.findings().isEmpty()
            ? "Nothing passes mail on or gives others access."
            : "Check with the user:");
    secured
        .findings()
        .forEach(
            finding ->
                out.println(
                    "  " + finding.kind() + ": " + finding.detail().replaceAll("\\R", " ")));
    secured.advice().forEach(out::println);
    return ExitCodes.SUCCESS;
  }
}
