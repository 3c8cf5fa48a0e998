package dev.staffetta.cli;

import dev.staffetta.cli.client.AliasesClient;
import dev.staffetta.cli.client.CommandFailedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta alias}: manages aliases. */
@Command(
    name = "alias",
    description = "Manage aliases: addresses that deliver to local accounts or external addresses.",
    synopsisSubcommandLabel = "COMMAND")
final class AliasCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(
      name = "add",
      description = {
        "Create an alias, or add targets to an existing one.",
        "Existing targets are kept unless --replace is given. Prints all targets of the alias."
      })
  void add(
      @Mixin AdminApiOptions access,
      @Parameters(
              index = "0",
              paramLabel = "ADDRESS",
              description =
                  "The alias, such as info@example.com. Use *@example.com for a catch-all.")
          String address,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "TARGET",
              description = "Accounts, aliases or external addresses.")
          List<String> targets,
      @Option(names = "--replace", description = "Replace the existing targets.") boolean replaces)
      throws CommandFailedException {
    if (replaces) {
      access.client().addresses().setAlias(address, targets);
      return;
    }
    AliasesClient.Alias now = access.client().addresses().addAlias(address, targets);
    if (now.targets().size() > Set.copyOf(targets).size()) {
      spec.commandLine().getOut().println(text(now));
    }
  }

  private static String text(AliasesClient.Alias alias) {
    return alias.address() + ": " + String.join(", ", alias.targets());
  }

  @Command(name = "list", description = "List aliases, one 'ADDRESS: TARGET, TARGET' per line.")
  void list(
      @Mixin AdminApiOptions access,
      @Parameters(
              paramLabel = "DOMAIN",
              arity = "0..1",
              description = "List only the aliases in this domain.")
          Optional<String> domain,
      @Option(
              names = "--prefix",
              paramLabel = "TEXT",
              description = "List only the aliases that begin with this.")
          Optional<String> prefix)
      throws CommandFailedException {
    access
        .client()
        .addresses()
        .forEachAlias(domain, prefix, alias -> spec.commandLine().getOut().println(text(alias)));
  }

  @Command(name = "remove", description = "Remove an alias.")
  void remove(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The alias.") String address)
      throws CommandFailedException {
    access.client().addresses().removeAlias(address);
  }
}
