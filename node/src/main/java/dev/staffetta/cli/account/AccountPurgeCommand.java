package dev.staffetta.cli.account;

import dev.staffetta.admin.account.UndeleteRoutes;
import dev.staffetta.admin.account.UndeleteRoutes.PurgeResponse;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.Confirmation;
import dev.staffetta.cli.terminal.QuantityFormat;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code staffetta account purge}: permanently erases the deleted mail and removed accounts of an
 * address.
 */
@Command(
    name = "purge",
    description = {
      "Erase everything that 'account undelete' could restore at an address.",
      "That is deleted mail, contacts and events, and removed accounts with all their data. An account"
          + " that exists, and the mail in its folders, are not touched."
    })
final class AccountPurgeCommand implements Callable<Integer> {
  @Mixin private AdminApiOptions api;
  @Mixin private Confirmation confirmation;

  @Option(names = "--json", description = "Print JSON.")
  private boolean isJson;

  @Parameters(paramLabel = "ADDRESS", description = "The account, which may have been removed.")
  private String address;

  @Spec private CommandSpec spec;

  /** The JSON output. */
  record Purged(long accounts, long messages) {}

  @Override
  public Integer call() throws CommandFailedException {
    AdminClient client = api.client();
    confirmation.require("Erase the deleted mail of " + address + "? This cannot be undone.");
    long accounts = 0;
    long messages = 0;
    StallDetector stalls =
        new StallDetector(
            "deleted folders, contacts or events to be erased",
            spec.commandLine().getErr()::println,
            System::nanoTime);
    PurgeResponse response;
    do {
      response = client.call(UndeleteRoutes.PURGE, address);
      accounts += response.accounts();
      messages += response.messages();
      if (response.hasMore() && response.messages() > 0 && !isJson) {
        spec.commandLine().getErr().println(QuantityFormat.count(messages, "message") + " so far");
      }
      if (response.hasMore()) {
        stalls.record(response.accounts() + response.messages() > 0);
      }
    } while (response.hasMore());
    spec.commandLine()
        .getOut()
        .println(
            isJson
                ? AdminJson.write(new Purged(accounts, messages))
                : "%s: erased %s and %s"
                    .formatted(
                        address,
                        QuantityFormat.count(messages, "deleted message"),
                        QuantityFormat.count(accounts, "removed account")));
    return 0;
  }
}
