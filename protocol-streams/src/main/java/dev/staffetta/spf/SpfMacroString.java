package dev.staffetta.spf;

import com.google.common.net.PercentEscaper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A string whose {@code %{…}} macros expand to facts about the client (RFC 7208 7.1).
 *
 * @param pieces in order
 */
record SpfMacroString(List<Segment> pieces) {
  /** Text, or what stands for some. */
  sealed interface Segment {}

  record Text(String text) implements Segment {}

  /** A character that cannot stand for itself. */
  record Escape(String text) implements Segment {}

  /**
   * @param letter lower-case
   * @param isEscaped for a URL, as an upper-case letter asks
   * @param parts how many of the value's right-hand parts are taken
   * @param delimiters that divide it
   */
  record Macro(char letter, boolean isEscaped, int parts, boolean isReversed, String delimiters)
      implements Segment {}

  private static final Pattern MACRO =
      Pattern.compile("%\\{([A-Za-z])([0-9]{0,9})([rR]?)([-.+,/_=]*)}");

  /** A name's end: a dot, and a label that is not all of digits (RFC 7208 7.1, domain-end). */
  private static final Pattern TOP_LABEL =
      Pattern.compile("\\.(?![0-9]++\\.?$)[A-Za-z0-9][A-Za-z0-9-]*+(?<!-)\\.?$");

  private static final String OF_DOMAINS = "slodipvh";
  private static final String OF_EXPLANATIONS = OF_DOMAINS + "crt";

  /** RFC 3986 2.3. */
  private static final PercentEscaper URL = new PercentEscaper("-._~", false);

  SpfMacroString {
    pieces = List.copyOf(pieces);
  }

  /** A name to look up (RFC 7208 7.1, domain-spec). */
  static SpfMacroString domain(String text) throws SpfSyntaxException {
    SpfMacroString domain = parse(text, OF_DOMAINS, '!');
    List<Segment> all = domain.pieces;
    boolean isComplete =
        !all.isEmpty()
            && (!(all.get(all.size() - 1) instanceof Text end)
                || TOP_LABEL.matcher(end.text()).find());
    if (!isComplete) {
      throw new SpfSyntaxException("'" + text + "' is not a valid domain name");
    }
    return domain;
  }

  /** What a modifier that nobody knows says (RFC 7208 7.1, macro-string). */
  static SpfMacroString text(String text) throws SpfSyntaxException {
    return parse(text, OF_EXPLANATIONS, '!');
  }

  /** Words for people, with spaces (RFC 7208 7.1, explain-string). */
  static SpfMacroString explanation(String text) throws SpfSyntaxException {
    return parse(text, OF_EXPLANATIONS, ' ');
  }

  private static SpfMacroString parse(String text, String letters, char lowest)
      throws SpfSyntaxException {
    List<Segment> pieces = new ArrayList<>();
    StringBuilder plain = new StringBuilder();
    Matcher macro = MACRO.matcher(text);
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c < lowest || c > '~') {
        throw new SpfSyntaxException("invalid character in a macro string");
      } else if (c != '%') {
        plain.append(c);
        at++;
      } else if (macro.region(at, text.length()).lookingAt()) {
        endText(plain, pieces);
        pieces.add(macro(macro, letters));
        at = macro.end();
      } else {
        endText(plain, pieces);
        pieces.add(escape(text, at));
        at += 2;
      }
    }
    endText(plain, pieces);
    return new SpfMacroString(pieces);
  }

  private static void endText(StringBuilder text, List<Segment> pieces) {
    if (!text.isEmpty()) {
      pieces.add(new Text(text.toString()));
      text.setLength(0);
    }
  }

  private static Escape escape(String text, int at) throws SpfSyntaxException {
    return switch (at + 1 < text.length() ? text.charAt(at + 1) : ' ') {
      case '%' -> new Escape("%");
      case '_' -> new Escape(" ");
      case '-' -> new Escape("%20");
      default ->
          throw new SpfSyntaxException(
              "a percent sign in '" + text + "' does not begin a valid macro");
    };
  }

  private static Macro macro(Matcher found, String letters) throws SpfSyntaxException {
    char written = found.group(1).charAt(0);
    char letter = Character.toLowerCase(written);
    int parts = found.group(2).isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(found.group(2));
    if (letters.indexOf(letter) < 0 || parts == 0) {
      throw new SpfSyntaxException("'" + found.group() + "' is not a valid macro here");
    }
    String delimiters = found.group(4).isEmpty() ? "." : found.group(4);
    return new Macro(letter, letter != written, parts, !found.group(3).isEmpty(), delimiters);
  }

  /** Whether it has a macro of this letter. */
  boolean has(char letter) {
    return pieces.stream().anyMatch(p -> p instanceof Macro macro && macro.letter() == letter);
  }

  /**
   * The text with all macros expanded.
   *
   * @param most so many characters of its end are enough
   */
  String expand(SpfMacroValues values, int most) {
    List<String> fromRight = new ArrayList<>();
    int length = 0;
    for (int i = pieces.size() - 1; i >= 0 && length <= most; i--) {
      String text = expand(pieces.get(i), values);
      fromRight.add(text);
      length += text.length();
    }
    Collections.reverse(fromRight);
    return String.join("", fromRight);
  }

  private static String expand(Segment piece, SpfMacroValues values) {
    if (piece instanceof Text plain) {
      return plain.text();
    }
    if (piece instanceof Escape escape) {
      return escape.text();
    }
    Macro macro = (Macro) piece;
    List<String> parts = divided(values.of(macro.letter()), macro.delimiters());
    if (macro.isReversed()) {
      Collections.reverse(parts);
    }
    int first = Math.max(0, parts.size() - macro.parts());
    String text = String.join(".", parts.subList(first, parts.size()));
    return macro.isEscaped() ? URL.escape(text) : text;
  }

  private static List<String> divided(String value, String delimiters) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < value.length(); i++) {
      if (delimiters.indexOf(value.charAt(i)) >= 0) {
        parts.add(value.substring(from, i));
        from = i + 1;
      }
    }
    parts.add(value.substring(from));
    return parts;
  }
}
