package dev.staffetta.cli;

import java.io.PrintWriter;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code staffetta completion}: prints the shell completion script. */
@Command(
    name = "completion",
    description = {
      "Print the completion script for bash and zsh.",
      "To enable completion in the current shell, run 'source <(staffetta completion)'. The Debian"
          + " package enables it for bash."
    })
final class CompletionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    out.print(AutoComplete.bash(spec.root().name(), spec.root().commandLine()));
    out.flush();
  }
}
