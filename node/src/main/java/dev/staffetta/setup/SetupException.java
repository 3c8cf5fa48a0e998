package dev.staffetta.setup;

/**
 * Thrown when a setup step fails. Its message says why and what to do. Earlier steps are not
 * undone.
 */
public final class SetupException extends Exception {
  private static final long serialVersionUID = 1L;

  public SetupException(String sentence) {
    super(sentence);
  }

  public SetupException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
