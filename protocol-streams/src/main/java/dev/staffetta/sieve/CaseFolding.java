package dev.staffetta.sieve;

import com.google.common.math.IntMath;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What it costs RE2/J to compile an expression that ignores case. It folds each character of a
 * range in turn, and never returns from U+1C80 to U+1C88, which the JDK knows and its own tables do
 * not.
 *
 * <p>Errs on the safe side: any hyphen after the first {@code [} counts as a range. RE2/J folds a
 * class before it notices that it is not closed.
 *
 * @param rangeWidth how many characters are folded for all ranges
 * @param isEndless whether compiling would never end
 */
record CaseFolding(int rangeWidth, boolean isEndless) {
  private static final int FIRST_ENDLESS = 0x1c80;
  private static final int LAST_ENDLESS = 0x1c88;

  /** RE2/J folds nothing above this. */
  private static final int LAST_FOLDED = 0x1044f;

  private static final Pattern CHARACTER =
      Pattern.compile("\\\\x\\{0*([0-9A-Fa-f]{1,6})\\}|\\\\?(.)", Pattern.DOTALL);

  static CaseFolding of(String expression) {
    int open = expression.indexOf('[');

    List<MatchResult> characters = CHARACTER.matcher(expression).results().toList();
    int width = 0;
    boolean isEndless = false;
    for (int i = 0; i < characters.size(); i++) {
      MatchResult character = characters.get(i);
      boolean isRange =
          character.group().equals("-")
              && open >= 0
              && character.start() > open
              && i + 1 < characters.size();
      int low = codePoint(isRange ? characters.get(i - 1) : character);
      int high = codePoint(isRange ? characters.get(i + 1) : character);
      width = IntMath.saturatedAdd(width, Math.max(0, Math.min(high, LAST_FOLDED) - low));
      isEndless |= low <= LAST_ENDLESS && high >= FIRST_ENDLESS;
    }
    return new CaseFolding(width, isEndless);
  }

  private static int codePoint(MatchResult character) {
    return character.group(1) == null
        ? character.group(2).codePointAt(0)
        : Integer.parseInt(character.group(1), 16);
  }
}
