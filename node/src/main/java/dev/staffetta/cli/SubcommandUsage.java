package dev.staffetta.cli;

import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The usage error of a command that is called without its required subcommand. */
final class SubcommandUsage {
  private SubcommandUsage() {}

  /** Wrong usage, with the subcommands there are. */
  static ParameterException missing(CommandSpec spec) {
    return new ParameterException(
        spec.commandLine(),
        "say what to do: "
            + spec.qualifiedName()
            + " "
            + String.join("|", new TreeSet<>(spec.subcommands().keySet())));
  }
}
