package dev.staffetta.sieve;

/**
 * A lexical token of a script (RFC 5228 8.1).
 *
 * @param at where in the script it begins
 * @param text of an identifier and a tag in lower case, the tag's with its colon; of a string
 *     without quotes, escapes and stuffed dots
 * @param number what a number stands for; else 0
 */
record SieveToken(int at, Kind kind, String text, long number) {
  enum Kind {
    IDENTIFIER,
    TAG,
    NUMBER,
    STRING,
    /** One of {@code ()[]{},;}. */
    SEPARATOR,
    END
  }

  boolean is(char separator) {
    return kind == Kind.SEPARATOR && text.charAt(0) == separator;
  }

  /** As it is named to who wrote it. */
  String describe() {
    return switch (kind) {
      case IDENTIFIER, TAG, SEPARATOR -> "'" + text + "'";
      case NUMBER -> "a number";
      case STRING -> "a string";
      case END -> "the end of the script";
    };
  }
}
