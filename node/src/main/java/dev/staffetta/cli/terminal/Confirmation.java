package dev.staffetta.cli.terminal;

import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.node.ControlCharacterEscaper;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Asks before a destructive command, but only on a terminal, so that scripts never block. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Without a terminal nothing is asked.")
  private boolean isGiven;

  public void require(String question) throws CommandFailedException {
    if (!isGiven) {
      require(TerminalPrompter.terminal(), question);
    }
  }

  /** Fails unless there is no terminal, or the answer is yes. */
  public static void require(Optional<TerminalPrompter.Terminal> terminal, String question)
      throws CommandFailedException {
    if (terminal.isPresent()
        && terminal
            .get()
            .answer(ControlCharacterEscaper.escape(question) + " [y/N] ")
            .filter(answer -> answer.strip().matches("(?i)y|yes"))
            .isEmpty()) {
      throw new CommandFailedException("cancelled; nothing was changed");
    }
  }
}
