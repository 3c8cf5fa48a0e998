package dev.staffetta.sieve;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes characters and octets that a string gives by number (RFC 5228 2.4.2.4). */
final class EncodedCharacterDecoder {
  private static final String BLANK = "[ \\t\\r\\n]";

  /** What is not of this form stays as it is. Possessive, so that any text takes linear time. */
  private static final Pattern SEQUENCE =
      Pattern.compile(
          "\\$\\{(?:hex:(?<hex>"
              + sequence("[0-9a-f]{1,2}+")
              + ")|unicode:(?<unicode>"
              + sequence("[0-9a-f]++")
              + "))\\}",
          Pattern.CASE_INSENSITIVE);

  private EncodedCharacterDecoder() {}

  private static String sequence(String number) {
    return BLANK + "*+" + number + "(?:" + BLANK + "++" + number + ")*+" + BLANK + "*+";
  }

  /**
   * The text with those characters in place of their numbers.
   *
   * @param at where the text stands
   */
  static String decode(String text, int at) throws SieveSyntaxException {
    Matcher found = SEQUENCE.matcher(text);
    StringBuilder decoded = new StringBuilder();
    int rest = 0;
    while (found.find()) {
      decoded.append(text, rest, found.start());
      rest = found.end();
      if (found.group("hex") != null) {
        for (String octet : found.group("hex").strip().split(BLANK + "+", -1)) {
          decoded.append((char) Integer.parseInt(octet, 16));
        }
      } else {
        for (String number : found.group("unicode").strip().split(BLANK + "+", -1)) {
          decoded.append(character(number, at));
        }
      }
    }
    return decoded.append(text, rest, text.length()).toString();
  }

  private static String character(String number, int at) throws SieveSyntaxException {
    String digits = number.replaceFirst("^0+(?=.)", "");
    int character = digits.length() > 6 ? Integer.MAX_VALUE : Integer.parseInt(digits, 16);
    if (!Character.isValidCodePoint(character)
        || (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE)) {
      throw new SieveSyntaxException(
          at, "invalid Unicode code point " + number.toUpperCase(Locale.ROOT));
    }
    return OctetStrings.of(Character.toString(character));
  }
}
