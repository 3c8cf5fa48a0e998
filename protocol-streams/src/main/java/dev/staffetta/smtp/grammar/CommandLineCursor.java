package dev.staffetta.smtp.grammar;

import java.util.function.IntPredicate;

/** A parser's position in a command line. Used within one call of the parser. */
final class CommandLineCursor {
  private static final int END = -1;

  private final String text;
  private int position;

  CommandLineCursor(String text) {
    this.text = text;
  }

  boolean atEnd() {
    return position == text.length();
  }

  boolean isAt(char c) {
    return peek() == c;
  }

  /** The next character; -1 at the end. */
  int peek() {
    return atEnd() ? END : text.charAt(position);
  }

  /** Consumes and returns the next character; -1 at the end. */
  int next() {
    int c = peek();
    if (c != END) {
      position++;
    }
    return c;
  }

  /** Consumes the character if it is next. */
  boolean skip(char c) {
    if (!isAt(c)) {
      return false;
    }
    position++;
    return true;
  }

  /** Consumes the word, ignoring case, if it is next. */
  boolean skipIgnoringCase(String word) {
    if (!text.regionMatches(true, position, word, 0, word.length())) {
      return false;
    }
    position += word.length();
    return true;
  }

  /** Consumes the word, ignoring case, if it is next and is followed by a space or the end. */
  boolean skipWordIgnoringCase(String word) {
    int end = position + word.length();
    return (end == text.length() || (end < text.length() && text.charAt(end) == ' '))
        && skipIgnoringCase(word);
  }

  /** Consumes and returns characters as long as they match the predicate. */
  String takeWhile(IntPredicate allowed) {
    int start = position;
    while (position < text.length() && allowed.test(text.charAt(position))) {
      position++;
    }
    return text.substring(start, position);
  }

  /** Consumes and returns the rest of the line. */
  String rest() {
    String rest = text.substring(position);
    position = text.length();
    return rest;
  }
}
