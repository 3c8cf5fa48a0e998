package dev.staffetta.cli.client;

/**
 * Thrown when a command fails. Its one-line message says why and what to do. The exit code is 1.
 */
public final class CommandFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isPassing;

  public CommandFailedException(String line) {
    this(line, false);
  }

  CommandFailedException(String line, boolean isPassing) {
    super(line);
    this.isPassing = isPassing;
  }

  public CommandFailedException(String line, Throwable cause) {
    this(line, cause, false);
  }

  public CommandFailedException(String line, Throwable cause, boolean isPassing) {
    super(line, cause);
    this.isPassing = isPassing;
  }

  /** Whether the same may work in a moment: a node is busy, or starts. */
  public boolean isTransient() {
    return isPassing;
  }
}
