package dev.staffetta.cli.terminal;

import java.io.PrintWriter;

/**
 * A shutdown hook that tells the user what state things are in when a command is interrupted, for
 * example by Ctrl-C.
 */
public final class InterruptMessageHook implements AutoCloseable {
  private final Thread onSignal;

  public InterruptMessageHook(PrintWriter err, String line) {
    onSignal =
        new Thread(
            () -> {
              // The terminal's cursor may stand behind a question.
              err.println();
              err.println("staffetta: " + line);
            },
            "word-at-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
  }

  /** The command has ended by itself, and says how. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(onSignal);
    } catch (IllegalStateException e) {
      // It is being said.
    }
  }
}
