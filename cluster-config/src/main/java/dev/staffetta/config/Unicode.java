package dev.staffetta.config;

import java.text.Normalizer;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Case conversion and normalization in linear time, for text of unbounded length. The JDK takes
 * quadratic time for runs of {@code Σ}, {@code İ} or {@code ß}, and for runs of combining marks.
 */
public final class Unicode {
  /** Up to this length of a text, or of a run of marks, the result is exactly the JDK's. */
  private static final int EXACT_LENGTH = 256;

  private Unicode() {}

  /**
   * Converts to lower case. In a long text, a capital sigma at the end of a word becomes σ instead
   * of ς.
   */
  public static String toLowerCase(String text) {
    return convert(text, segment -> segment.toLowerCase(Locale.ROOT));
  }

  public static String toUpperCase(String text) {
    return convert(text, segment -> segment.toUpperCase(Locale.ROOT));
  }

  /**
   * Normalizes text. A run of marks far longer than any script has is normalized in segments
   * (compare UAX 15, 13).
   */
  public static String normalize(String text, Normalizer.Form form) {
    if (isAscii(text)) {
      return text;
    }
    StringBuilder normalized = new StringBuilder();
    int start = 0;
    int marks = 0;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      marks = isMark(text.codePointAt(i)) ? marks + 1 : 0;
      if (marks > EXACT_LENGTH) {
        normalized.append(Normalizer.normalize(text.substring(start, i), form));
        start = i;
        marks = 1;
      }
    }
    String rest = Normalizer.normalize(text.substring(start), form);
    return start == 0 ? rest : normalized.append(rest).toString();
  }

  private static String convert(String text, UnaryOperator<String> conversion) {
    if (text.length() <= EXACT_LENGTH || isAscii(text)) {
      return conversion.apply(text);
    }
    StringBuilder converted = new StringBuilder(text.length());
    text.codePoints().forEach(c -> converted.append(conversion.apply(Character.toString(c))));
    return converted.toString();
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  private static boolean isMark(int codePoint) {
    int type = Character.getType(codePoint);
    return type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK
        // The half-width voicing signs of katakana are letters that decompose into marks.
        || codePoint == 0xff9e
        || codePoint == 0xff9f;
  }
}
