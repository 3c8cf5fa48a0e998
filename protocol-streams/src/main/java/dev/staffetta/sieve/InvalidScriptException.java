package dev.staffetta.sieve;

/**
 * Signals that a script does not compile, with the position of its first error. The message is a
 * sentence for the script's author and omits the position. Has no stack trace.
 */
public final class InvalidScriptException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int line;
  private final int column;

  InvalidScriptException(int line, int column, String message) {
    super(message, null, false, false);
    this.line = line;
    this.column = column;
  }

  /** From 1. */
  public int line() {
    return line;
  }

  /** In characters, from 1. */
  public int column() {
    return column;
  }

  /** {@code line 3, column 12: …}: the way editors of scripts look for it. */
  public String messageWithPosition() {
    return "line " + line + ", column " + column + ": " + getMessage();
  }
}
