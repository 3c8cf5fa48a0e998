package com.google.re2j;

/**
 * Replaces RE2/J's class of this name, the cursor of its parser. The original copies the rest of
 * the expression whenever the parser looks ahead, so a Sieve script with a long list of addresses
 * would allocate hundreds of megabytes for each message. The launcher puts this class first on the
 * class path.
 */
final class Parser$StringIterator {
  /** Far more than the name of any group or character class. */
  private static final int MAX_LOOKAHEAD_CHARS = 1024;

  private static final String QUOTATION_START = "\\Q";

  private final String expression;
  private int offset;

  Parser$StringIterator(String expression) {
    this.expression = expression;
  }

  boolean lookingAt(String prefix) {
    return expression.startsWith(prefix, offset);
  }

  boolean lookingAt(char next) {
    return peek() == next;
  }

  /** The text in which the parser looks for the end of a name or of a quotation. */
  String rest() {
    int remaining = expression.length() - offset;
    boolean isQuoted = expression.startsWith(QUOTATION_START, offset - QUOTATION_START.length());
    int length = isQuoted ? remaining : Math.min(remaining, MAX_LOOKAHEAD_CHARS);
    return expression.substring(offset, offset + length);
  }

  String from(int start) {
    return expression.substring(start, offset);
  }

  boolean more() {
    return offset < expression.length();
  }

  int peek() {
    return expression.codePointAt(offset);
  }

  int pop() {
    int codePoint = peek();
    offset = expression.offsetByCodePoints(offset, 1);
    return codePoint;
  }

  int pos() {
    return offset;
  }

  void rewindTo(int target) {
    offset = target;
  }

  void skip(int chars) {
    offset += chars;
  }

  void skipString(String text) {
    skip(text.length());
  }

  @Override
  public String toString() {
    return rest();
  }
}
