package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.cli.client.AccountsClient;
import dev.staffetta.cli.client.CommandFailedException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code staffetta account app-password}: manages app passwords, each for one mail client or
 * device.
 */
@Command(
    name = "app-password",
    description = {
      "Passwords for one program or device each, beside the account's own.",
      "A lost phone's is removed, and nothing else changes."
    },
    synopsisSubcommandLabel = "COMMAND")
final class AccountAppPasswordCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "add", description = "Makes one and prints it; nobody can tell it again.")
  void add(
      @Mixin AdminApiOptions access,
      @Option(
              names = "--for",
              paramLabel = "PROTOCOLS",
              description =
                  "What it opens, such as imap,smtp; without this all: with pop3 and jmap.")
          Optional<String> opens,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "Such as \"Mia's phone\".") String name)
      throws CommandFailedException {
    Optional<List<String>> protocols = opens.map(named -> List.of(named.strip().split("[,\\s]+")));
    spec.commandLine()
        .getOut()
        .println(access.client().accounts().addAppPassword(address, name, protocols));
  }

  @Command(name = "list", description = "Lists an account's, the oldest first.")
  void list(
      @Mixin AdminApiOptions access,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    List<AccountsClient.AppPassword> all = access.client().accounts().appPasswords(address);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(all));
    } else {
      all.forEach(one -> out.println(text(one)));
    }
  }

  private static String text(AccountsClient.AppPassword one) {
    return "%s: %s, made on %s, %s"
        .formatted(
            one.name(),
            String.join(" ", one.opens()).toUpperCase(Locale.ROOT),
            one.made().substring(0, one.made().indexOf('T')),
            one.lastUsed().map(day -> "last used on " + day).orElse("not used yet"));
  }

  @Command(name = "remove", description = "Removes one, and ends the sessions that came by it.")
  void remove(
      @Mixin AdminApiOptions access,
      @Option(names = "--all", description = "Removes all of the account.") boolean isAll,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", arity = "0..1", description = "As it was named.")
          Optional<String> name)
      throws CommandFailedException {
    if (isAll == name.isPresent()) {
      throw new ParameterException(spec.commandLine(), "say which: its NAME, or --all");
    }
    if (isAll) {
      access.client().accounts().removeAppPasswords(address);
    } else {
      access.client().accounts().removeAppPassword(address, name.get());
    }
  }
}
