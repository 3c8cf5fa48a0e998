package dev.staffetta.sieve;

/** A syntax error that ends the compilation of a script. Has no stack trace. */
final class SieveSyntaxException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int at;

  /**
   * @param at which octet of the script is wrong
   * @param why a sentence without capital and full stop
   */
  SieveSyntaxException(int at, String why) {
    super(why, null, false, false);
    this.at = at;
  }

  int at() {
    return at;
  }
}
