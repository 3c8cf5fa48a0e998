package dev.staffetta.imap.search;

import java.text.Normalizer;
import java.util.Locale;

/**
 * Removes differences of case and Unicode composition from text, approximating i;unicode-casemap
 * (RFC 5051). Each character is folded on its own, so text can be folded chunk by chunk.
 */
public final class CaseFolder {
  /**
   * Folded characters of the Basic Multilingual Plane, filled on demand. Races are harmless, since
   * all threads write the same value.
   */
  private static final String[] FOLD_CACHE = new String[Character.MIN_SUPPLEMENTARY_CODE_POINT];

  private CaseFolder() {}

  public static String fold(String text) {
    int i = 0;
    while (i < text.length() && text.charAt(i) < 0x80) {
      i++;
    }
    if (i == text.length()) {
      // Fast path for ASCII, the common case: the JDK converts many chars at a time.
      return text.toLowerCase(Locale.ROOT);
    }
    StringBuilder folded = new StringBuilder(text.length() + 16);
    folded.append(text.substring(0, i).toLowerCase(Locale.ROOT));
    while (i < text.length()) {
      char c = text.charAt(i);
      if (c < 0x80) {
        folded.append(c >= 'A' && c <= 'Z' ? (char) (c + ('a' - 'A')) : c);
        i++;
      } else {
        int codePoint = text.codePointAt(i);
        folded.append(fold(codePoint));
        i += Character.charCount(codePoint);
      }
    }
    return folded.toString();
  }

  private static String fold(int codePoint) {
    if (codePoint >= FOLD_CACHE.length) {
      return foldUncached(codePoint);
    }
    String cached = FOLD_CACHE[codePoint];
    if (cached == null) {
      cached = foldUncached(codePoint);
      FOLD_CACHE[codePoint] = cached;
    }
    return cached;
  }

  private static String foldUncached(int codePoint) {
    String decomposed = Normalizer.normalize(Character.toString(codePoint), Normalizer.Form.NFKD);
    StringBuilder folded = new StringBuilder();
    decomposed
        .codePoints()
        .map(c -> Character.toLowerCase(Character.toUpperCase(c)))
        .forEach(folded::appendCodePoint);
    return folded.toString();
  }
}
