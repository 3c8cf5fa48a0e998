package dev.staffetta.cli;

/**
 * Thrown when a command fails. Its one-line message says why and what to do. The exit code is 1.
 */
final class CommandFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isPassing;

  CommandFailure(String line) {
    this(line, false);
  }

  CommandFailure(String line, boolean isPassing) {
    super(line);
    this.isPassing = isPassing;
  }

  CommandFailure(String line, Throwable cause) {
    this(line, cause, false);
  }

  CommandFailure(String line, Throwable cause, boolean isPassing) {
    super(line, cause);
    this.isPassing = isPassing;
  }

  /** Whether the same may work in a moment: a node is busy, or starts. */
  boolean isPassing() {
    return isPassing;
  }
}
