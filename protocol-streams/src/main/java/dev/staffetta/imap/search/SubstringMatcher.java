package dev.staffetta.imap.search;

/** Finds a string in other text, ignoring case, in linear time (Knuth, Morris, Pratt). */
final class SubstringMatcher {
  private final String foldedNeedle;

  /**
   * The failure function: for each matched prefix length, how much still matches after a mismatch.
   */
  private final int[] fallbacks;

  SubstringMatcher(String needle) {
    foldedNeedle = CaseFolder.fold(needle);
    fallbacks = new int[foldedNeedle.length() + 1];
    int length = 0;
    for (int i = 1; i < foldedNeedle.length(); i++) {
      length = advance(length, foldedNeedle.charAt(i));
      fallbacks[i + 1] = length;
    }
  }

  boolean isEmpty() {
    return foldedNeedle.isEmpty();
  }

  /** Whether the needle occurs in a text. */
  boolean isIn(String haystack) {
    return isInFolded(CaseFolder.fold(haystack));
  }

  /** Like {@link #isIn}, for text that {@link CaseFolder} has already folded. */
  boolean isInFolded(String haystack) {
    return haystack.contains(foldedNeedle);
  }

  /** Starts a search through text that arrives in chunks. */
  StreamingMatch search() {
    return new StreamingMatch();
  }

  /** Returns the match length after one more char follows a partial match of {@code length}. */
  private int advance(int length, char next) {
    int matchedLength = length;
    while (matchedLength > 0 && foldedNeedle.charAt(matchedLength) != next) {
      matchedLength = fallbacks[matchedLength];
    }
    return foldedNeedle.charAt(matchedLength) == next ? matchedLength + 1 : 0;
  }

  /** The state of one chunked search. Used by one thread, for one text. */
  final class StreamingMatch {
    private int matchedLength;

    /** Searches the next folded chunk; returns whether the needle has been found so far. */
    boolean offer(String folded) {
      int length = foldedNeedle.length();
      int i = 0;
      while (i < folded.length() && matchedLength < length) {
        if (matchedLength == 0) {
          i = folded.indexOf(foldedNeedle.charAt(0), i);
          if (i < 0) {
            return false;
          }
        }
        matchedLength = advance(matchedLength, folded.charAt(i));
        i++;
      }
      return matchedLength == length;
    }
  }
}
