package dev.staffetta.imap.grammar;

/**
 * Thrown when the input is not valid IMAP; the message says what was expected. Carries no stack
 * trace.
 */
final class ImapSyntaxException extends Exception {
  private static final long serialVersionUID = 1L;

  ImapSyntaxException(String message) {
    super(message, null, false, false);
  }
}
