package dev.staffetta.sieve;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A {@code :regex} pattern: a POSIX extended regular expression without backreferences. Immutable.
 *
 * <p>Matching never backtracks (RE2), so the work is bounded by the length of the text times the
 * length of the expression with all repetitions expanded. That amount is charged to the execution
 * as scanned octets.
 */
final class SieveRegex {
  /** Characters of an expression. */
  private static final int MAX_LENGTH = 500;

  /** How large one may be: its length, as often as numbers say that its parts are repeated. */
  private static final int MAX_EXPANDED_SIZE = 20_000;

  /** What it costs to read an expression of the size 1, in octets that are looked at. */
  private static final int COMPILE_COST = 50;

  /** This many characters of ranges cost as much to read as an expression of the size 1. */
  private static final int FOLDED_PER_SIZE = 100;

  private static final java.util.regex.Pattern REPETITION =
      java.util.regex.Pattern.compile("\\{(\\d*+),?+(\\d*+)\\}");

  private final Pattern pattern;

  private SieveRegex(Pattern pattern) {
    this.pattern = pattern;
  }

  /** How large an expression is at most, once it is read. */
  static int size(String written) {
    java.util.regex.Matcher repetitions = REPETITION.matcher(written);
    long size = Math.max(1, written.length());
    while (repetitions.find() && size <= MAX_EXPANDED_SIZE) {
      size *= Math.max(1, Math.max(number(repetitions.group(1)), number(repetitions.group(2))));
    }
    if (written.length() <= MAX_LENGTH) {
      size += CaseFolding.of(OctetStrings.text(written)).rangeWidth() / FOLDED_PER_SIZE;
    }
    return (int) Math.min(size, MAX_EXPANDED_SIZE + 1);
  }

  private static int number(String digits) {
    return digits.length() > 5 ? MAX_EXPANDED_SIZE : Integer.parseInt("0" + digits);
  }

  /** The expression that a script has there; throws what says why it is none. */
  static SieveRegex of(String written, SieveComparator collation) throws PatternSyntaxException {
    if (written.length() > MAX_LENGTH || size(written) > MAX_EXPANDED_SIZE) {
      throw new PatternSyntaxException("the expression is too long or has too many repetitions");
    }
    boolean mayIgnoreCase = collation != SieveComparator.OCTET || written.contains("(?");
    if (mayIgnoreCase && CaseFolding.of(OctetStrings.text(written)).isEndless()) {
      throw new PatternSyntaxException(
          "U+1C80 to U+1C88, also within a range, need the comparator i;octet");
    }
    int letters = collation == SieveComparator.OCTET ? 0 : Pattern.CASE_INSENSITIVE;
    return new SieveRegex(Pattern.compile(OctetStrings.text(written), letters | Pattern.DOTALL));
  }

  /** The same while a script runs. */
  static SieveRegex of(String written, SieveComparator collation, SieveExecution run)
      throws SieveRuntimeException {
    run.chargeOctets(COMPILE_COST * size(written));
    try {
      return of(written, collation);
    } catch (PatternSyntaxException e) {
      throw new SieveRuntimeException(
          "'" + OctetStrings.text(written) + "' is not a valid regular expression");
    }
  }

  /**
   * Looks for it anywhere in a text.
   *
   * @return what was found, then what each of its groups is; empty: it is not there
   */
  Optional<List<String>> match(String octets, SieveExecution run) throws SieveRuntimeException {
    String text = OctetStrings.text(octets);
    run.chargeOctets(
        (int)
            Math.min(SieveLimits.MAX_SCANNED_OCTETS, (long) text.length() * pattern.programSize()));
    Matcher matcher = pattern.matcher(text);
    if (!matcher.find()) {
      return Optional.empty();
    }
    List<String> found = new ArrayList<>();
    for (int group = 0; group <= matcher.groupCount(); group++) {
      found.add(OctetStrings.of(Objects.requireNonNullElse(matcher.group(group), "")));
    }
    return Optional.of(found);
  }
}
