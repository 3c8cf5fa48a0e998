package dev.staffetta.sieve;

import com.google.common.base.Ascii;

/**
 * A runtime error that ends the execution of a script; the message is then kept (RFC 5228 2.10.6).
 * Has no stack trace.
 */
final class SieveRuntimeException extends Exception {
  private static final long serialVersionUID = 1L;
  private static final int MAX_LENGTH = 500;

  /**
   * @param why a sentence without capital and full stop
   */
  SieveRuntimeException(String why) {
    // Scripts and messages supply parts of it, and it is logged.
    super(Ascii.truncate(why, MAX_LENGTH, "...").replaceAll("\\p{Cntrl}", " "), null, false, false);
  }
}
