package dev.staffetta.sieve;

/**
 * A runtime error that ends the execution of a script; the message is then kept (RFC 5228 2.10.6).
 * Has no stack trace.
 */
final class SieveRuntimeException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * @param why a sentence without capital and full stop
   */
  SieveRuntimeException(String why) {
    super(why, null, false, false);
  }
}
