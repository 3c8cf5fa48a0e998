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
    description = "Aliases: addresses whose mail goes to others, here or elsewhere.",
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
        "Leads an address to others.",
        "Where it leads already it still does, and all of it is told; with --replace it leads to"
            + " these only."
      })
  void add(
      @Mixin AdminApiOptions access,
      @Parameters(
              index = "0",
              paramLabel = "ADDRESS",
              description =
                  "Such as info@example.com; *@example.com takes what nobody else there has.")
          String address,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "TARGET",
              description = "Accounts, aliases, or addresses elsewhere.")
          List<String> targets,
      @Option(names = "--replace", description = "Leads it no more to where it led before.")
          boolean replaces)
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

  @Command(name = "list", description = "Lists the aliases: 'ADDRESS: TARGET, TARGET' a line.")
  void list(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "DOMAIN", arity = "0..1", description = "Only those of this domain.")
          Optional<String> domain)
      throws CommandFailedException {
    for (AliasesClient.Alias alias : access.client().addresses().aliases(domain)) {
      spec.commandLine().getOut().println(text(alias));
    }
  }

  @Command(name = "remove", description = "Removes an alias.")
  void remove(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The alias.") String address)
      throws CommandFailedException {
    access.client().addresses().removeAlias(address);
  }
}
