package dev.staffetta.cli.account;

import dev.staffetta.admin.account.RecoveryAddressRoutes;
import dev.staffetta.admin.account.RecoveryAddressRoutes.RecoveryAddressBody;
import dev.staffetta.admin.account.RecoveryAddressRoutes.RecoveryAddressStatus;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import dev.staffetta.ports.RecoveryAddresses.Obstacle;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account recovery-address}: where a user gets password reset links. */
@Command(
    name = "recovery-address",
    description = {
      "Show, propose or remove the address at which a user gets password reset links.",
      "A confirmation link is mailed to the proposed address. Reset links go to that address only after the user has confirmed it."
    })
final class AccountRecoveryCommand implements Callable<Integer> {

  @Mixin private AdminApiOptions api;

  @Option(names = "--remove", description = "Remove the address, and end the links that were sent.")
  private boolean removes;

  @Parameters(index = "0", paramLabel = "ADDRESS", description = "The account.")
  private String address = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "RECOVERY-ADDRESS",
      description = "The address to propose, such as the user's private one.")
  private Optional<String> proposed = Optional.empty();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    if (removes && proposed.isPresent()) {
      throw new ParameterException(spec.commandLine(), "give either an address or --remove");
    }
    AdminClient client = api.client();
    if (removes) {
      client.call(RecoveryAddressRoutes.REMOVE_RECOVERY_ADDRESS, address);
    } else if (proposed.isPresent()) {
      client.call(
          RecoveryAddressRoutes.PROPOSE_RECOVERY_ADDRESS,
          new RecoveryAddressBody(proposed),
          address);
    }
    print(client.call(RecoveryAddressRoutes.GET_RECOVERY_ADDRESS, address));
    return ExitCodes.SUCCESS;
  }

  private void print(RecoveryAddressStatus status) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(address + ": " + status.address().orElse("no recovery address"));
    status
        .pending()
        .ifPresent(
            pending ->
                out.println(
                    "Not confirmed yet: %s, whose link expires at %s"
                        .formatted(pending, status.pendingExpires().orElse(""))));
    Stream.of(Obstacle.values())
        .filter(obstacle -> obstacle.name().equalsIgnoreCase(status.obstacle().orElse("")))
        .forEach(obstacle -> out.println("No reset link is sent: " + obstacle.description()));
  }
}
