package dev.staffetta.setup;

/**
 * Thrown when a setup step fails. Its message says why and what to do. Earlier steps are not
 * undone.
 */
public final class SetupFailure extends Exception {
  private static final long serialVersionUID = 1L;

  public SetupFailure(String sentence) {
    super(sentence);
  }

  public SetupFailure(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
