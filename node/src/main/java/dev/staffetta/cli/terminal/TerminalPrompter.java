package dev.staffetta.cli.terminal;

import dev.staffetta.cli.client.CommandFailedException;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Prompts on the terminal for values that no option gives. Without a terminal the defaults are used
 * and printed, so that scripts never block.
 */
public final class TerminalPrompter {
  private final Optional<Terminal> terminal;
  private final PrintWriter out;

  /** Somebody who answers. */
  @FunctionalInterface
  public interface Terminal {
    /** Shows a question and waits for a line; empty: there will be none any more. */
    Optional<String> answer(String question);
  }

  /**
   * @param terminal empty: nobody answers
   */
  public TerminalPrompter(Optional<Terminal> terminal, PrintWriter out) {
    this.terminal = terminal;
    this.out = out;
  }

  /** That of this process, if it has one. */
  @SuppressWarnings("SystemConsoleNull") // The launcher sets jdk.console to the old behaviour.
  public static Optional<Terminal> terminal() {
    return Optional.ofNullable(System.console()).map(TerminalPrompter::terminal);
  }

  private static Terminal terminal(Console console) {
    return question -> Optional.ofNullable(console.readLine("%s", question));
  }

  /**
   * An answer that will do.
   *
   * @param proposal counts where nothing is typed
   * @param reading of what was typed; throws IllegalArgumentException with what would be right
   */
  public String ask(String question, String proposal, UnaryOperator<String> reading)
      throws CommandFailedException {
    if (terminal.isEmpty()) {
      out.println(question + ": " + proposal);
      return reading.apply(proposal);
    }
    while (true) {
      Optional<String> typed =
          terminal.get().answer("%s [%s]: ".formatted(question, proposal)).map(String::strip);
      if (typed.isEmpty()) {
        out.println();
        throw new CommandFailedException(
            "no answer to '%s'; run the command again, or pass the value as an option (see --help)"
                .formatted(question));
      }
      try {
        return reading.apply(typed.get().isEmpty() ? proposal : typed.get());
      } catch (IllegalArgumentException e) {
        out.println("  " + e.getMessage());
        out.flush();
      }
    }
  }
}
