package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.node.VisibleText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account rules}: manages an account's Sieve scripts. */
@Command(
    name = "rules",
    description = {
      "Scripts in Sieve by which an account has the mail sorted that comes in.",
      "It may keep several; one at a time is active."
    },
    synopsisSubcommandLabel = "COMMAND")
final class RulesCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw Subcommands.missing(spec);
  }

  @Command(name = "list", description = "Lists an account's, and tells which is active.")
  void list(
      @Mixin AdminAccess access,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailure {
    List<AdminRules.Kept> all = access.client().rules().list(address);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(all));
    } else {
      all.forEach(
          one -> out.println(VisibleText.of(one.name()) + (one.active() ? " (active)" : "")));
    }
  }

  @Command(name = "show", description = "Prints one as it is kept.")
  void show(
      @Mixin AdminAccess access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailure {
    PrintWriter out = spec.commandLine().getOut();
    access.client().rules().show(address, name).text().lines().forEach(out::println);
  }

  @Command(
      name = "put",
      description = {
        "Keeps a script from a file, in place of one that has the name.",
        "One that cannot be read is refused, and the line named."
      })
  void put(
      @Mixin AdminAccess access,
      @Option(names = "--activate", description = "Has it sort mail from now on.")
          boolean isActivated,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "Such as \"holidays\".") String name,
      @Parameters(paramLabel = "FILE", description = "The script, in UTF-8.") Path file)
      throws CommandFailure {
    AdminRules rules = access.client().rules();
    rules.put(address, name, text(file));
    if (isActivated) {
      rules.activate(address, name);
    }
  }

  private static String text(Path file) throws CommandFailure {
    try {
      return Files.readString(file);
    } catch (CharacterCodingException e) {
      throw new CommandFailure(file + " is not in UTF-8; save it so", e);
    } catch (IOException e) {
      throw new CommandFailure(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  @Command(name = "activate", description = "Has one sort mail from now on, and no other.")
  void activate(
      @Mixin AdminAccess access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailure {
    access.client().rules().activate(address, name);
  }

  @Command(name = "off", description = "Has none sort mail; all stay as they are.")
  void turnOff(
      @Mixin AdminAccess access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailure {
    access.client().rules().turnOff(address);
  }

  @Command(name = "remove", description = "Removes one that is not active.")
  void remove(
      @Mixin AdminAccess access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailure {
    access.client().rules().remove(address, name);
  }
}
