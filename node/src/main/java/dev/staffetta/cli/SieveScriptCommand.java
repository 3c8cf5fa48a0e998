package dev.staffetta.cli;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.client.SieveScriptsClient;
import dev.staffetta.node.ControlCharacterEscaper;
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
final class SieveScriptCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw SubcommandUsage.missing(spec);
  }

  @Command(name = "list", description = "Lists an account's, and tells which is active.")
  void list(
      @Mixin AdminApiOptions access,
      @Option(names = "--json", description = "Writes JSON.") boolean isJson,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    List<SieveScriptsClient.ScriptSummary> all = access.client().rules().list(address);
    PrintWriter out = spec.commandLine().getOut();
    if (isJson) {
      out.println(AdminJson.write(all));
    } else {
      all.forEach(
          one ->
              out.println(
                  ControlCharacterEscaper.escape(one.name()) + (one.active() ? " (active)" : "")));
    }
  }

  @Command(name = "show", description = "Prints one as it is kept.")
  void show(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailedException {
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
      @Mixin AdminApiOptions access,
      @Option(names = "--activate", description = "Has it sort mail from now on.")
          boolean isActivated,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "Such as \"holidays\".") String name,
      @Parameters(paramLabel = "FILE", description = "The script, in UTF-8.") Path file)
      throws CommandFailedException {
    SieveScriptsClient rules = access.client().rules();
    rules.put(address, name, text(file));
    if (isActivated) {
      rules.activate(address, name);
    }
  }

  private static String text(Path file) throws CommandFailedException {
    try {
      return Files.readString(file);
    } catch (CharacterCodingException e) {
      throw new CommandFailedException(file + " is not in UTF-8; save it so", e);
    } catch (IOException e) {
      throw new CommandFailedException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  @Command(name = "activate", description = "Has one sort mail from now on, and no other.")
  void activate(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailedException {
    access.client().rules().activate(address, name);
  }

  @Command(name = "off", description = "Has none sort mail; all stay as they are.")
  void turnOff(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address)
      throws CommandFailedException {
    access.client().rules().deactivate(address);
  }

  @Command(name = "remove", description = "Removes one that is not active.")
  void remove(
      @Mixin AdminApiOptions access,
      @Parameters(paramLabel = "ADDRESS", description = "The account.") String address,
      @Parameters(paramLabel = "NAME", description = "As 'list' tells it.") String name)
      throws CommandFailedException {
    access.client().rules().remove(address, name);
  }
}
