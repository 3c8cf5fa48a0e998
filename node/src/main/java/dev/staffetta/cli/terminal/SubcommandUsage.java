package dev.staffetta.cli.terminal;

import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The usage error of a command that is called without its required subcommand. */
public final class SubcommandUsage {
  private SubcommandUsage() {}

  /** The usage error for a missing subcommand; it lists the available ones. */
  public static ParameterException missing(CommandSpec spec) {
    return new ParameterException(
        spec.commandLine(),
        "missing subcommand: "
            + spec.qualifiedName()
            + " "
            + spec.subcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .sorted()
                .collect(Collectors.joining("|")));
  }
}
