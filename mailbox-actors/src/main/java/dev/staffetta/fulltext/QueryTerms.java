package dev.staffetta.fulltext;

import java.util.ArrayList;
import java.util.List;

/**
 * The words that a message must contain to match a search text.
 *
 * @param patterns each is in a word with a line end before and behind it; none: the text says
 *     nothing of words
 * @param isExact whether a mail that has them surely has the text
 */
record QueryTerms(List<String> patterns, boolean isExact) {
  /** Of a longer text the first words tell enough; each is looked for in all words there are. */
  private static final int MAX_TERMS = 8;

  QueryTerms {
    patterns = List.copyOf(patterns);
  }

  /** Of a folded text. */
  static QueryTerms of(String text) {
    List<String> patterns = new ArrayList<>();
    int length = text.length();
    for (int i = 0; i < length && patterns.size() < MAX_TERMS; i++) {
      if (SearchTokenizer.isWordChar(text, i)) {
        int start = i;
        while (i < length && SearchTokenizer.isWordChar(text, i)) {
          i++;
        }
        patterns.add(
            pattern(Utf8Octets.of(text.substring(start, i)), begins(text, start), ends(text, i)));
      }
    }
    boolean isOneWord =
        patterns.size() == 1
            && SearchTokenizer.isWordChar(text, 0)
            && SearchTokenizer.isWordChar(text, length - 1);
    return new QueryTerms(
        patterns, isOneWord && Utf8Octets.of(text).length() <= SearchTokenizer.MAX_UNSPLIT_BYTES);
  }

  /** Whether a word begins here wherever the text stands; what joins may be joined to others. */
  private static boolean begins(String text, int start) {
    return start > 1 || (start == 1 && !SearchTokenizer.isJoining(text.charAt(0)));
  }

  private static boolean ends(String text, int end) {
    int behind = text.length() - end;
    return behind > 1 || (behind == 1 && !SearchTokenizer.isJoining(text.charAt(end)));
  }

  private static String pattern(String word, boolean begins, boolean ends) {
    if (word.length() <= SearchTokenizer.MAX_UNSPLIT_BYTES) {
      return (begins ? "\n" : "") + word + (ends ? "\n" : "");
    }
    return begins || !ends
        ? (begins ? "\n" : "") + word.substring(0, SearchTokenizer.MAX_UNSPLIT_BYTES)
        : word.substring(word.length() - SearchTokenizer.MAX_UNSPLIT_BYTES) + "\n";
  }
}
