package dev.staffetta.fulltext;

import java.util.function.Consumer;

/**
 * Splits folded text into words, so that any unbroken run lies within one word. A word consists of
 * letters and digits of any script, and of a dot, hyphen, underscore or at sign between two of
 * them. Each word is emitted as its {@link Utf8Octets}, a long one in overlapping pieces.
 */
final class SearchTokenizer {
  /** What is no longer, in octets, lies whole in one piece of a long word. */
  static final int MAX_UNSPLIT_BYTES = 32;

  private static final int MAX_TOKEN_BYTES = 2 * MAX_UNSPLIT_BYTES;

  private SearchTokenizer() {}

  /** Tells all words of a text, each as often as it is there. */
  static void tokenize(String text, Consumer<String> to) {
    int start = -1;
    for (int i = 0; i < text.length(); i++) {
      if (!isWordChar(text, i)) {
        if (start >= 0) {
          tell(Utf8Octets.of(text.substring(start, i)), to);
        }
        start = -1;
      } else if (start < 0) {
        start = i;
      }
    }
    if (start >= 0) {
      tell(Utf8Octets.of(text.substring(start)), to);
    }
  }

  private static void tell(String word, Consumer<String> to) {
    int from = 0;
    for (; word.length() - from > MAX_TOKEN_BYTES; from += MAX_UNSPLIT_BYTES) {
      to.accept(word.substring(from, from + MAX_TOKEN_BYTES));
    }
    to.accept(from == 0 ? word : word.substring(from));
  }

  /** Whether the char at a place belongs to a word. */
  static boolean isWordChar(String text, int at) {
    char c = text.charAt(at);
    return isOfWord(c)
        || (isJoining(c)
            && at > 0
            && at + 1 < text.length()
            && isOfWord(text.charAt(at - 1))
            && isOfWord(text.charAt(at + 1)));
  }

  /** Whether it belongs to a word when there is one before it and behind it. */
  static boolean isJoining(char c) {
    return c == '.' || c == '-' || c == '_' || c == '@';
  }

  private static boolean isOfWord(char c) {
    if (c < 0x80) {
      return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    }
    // Spaces, dashes and quotes of typographers, and the punctuation of Chinese and Japanese.
    return c >= 0xA0 && (c < 0x2000 || c > 0x206F) && (c < 0x3000 || c > 0x303F);
  }
}
