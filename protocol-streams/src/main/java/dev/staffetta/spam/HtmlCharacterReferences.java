package dev.staffetta.spam;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes HTML character references ({@code &…;}): all numeric ones, and the named ones that occur
 * in mail.
 */
final class HtmlCharacterReferences {
  /** The entity names of U+00A0 and the following characters, in order. */
  private static final String LATIN_1_NAMES =
      "nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn"
          + " sup2 sup3 acute micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest"
          + " Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave"
          + " Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave"
          + " Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig"
          + " ccedil egrave eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute"
          + " ocirc otilde ouml divide oslash ugrave uacute ucirc uuml yacute thorn yuml";

  private static final Pattern NUMERIC_REFERENCE =
      Pattern.compile("&(#[0-9]+|#[xX][0-9a-fA-F]+);?");

  private static final Map<String, String> NAMED_REFERENCES = new HashMap<>();

  static {
    char character = '\u00a0';
    for (String name : LATIN_1_NAMES.split(" ", -1)) {
      NAMED_REFERENCES.put(name, String.valueOf(character++));
    }
    NAMED_REFERENCES.putAll(
        Map.of("amp", "&", "lt", "<", "gt", ">", "quot", "\"", "apos", "'", "euro", "\u20ac"));
    NAMED_REFERENCES.putAll(
        Map.of(
            "ndash", "\u2013", "mdash", "\u2014", "lsquo", "\u2018", "rsquo", "\u2019", "ldquo",
            "\u201c", "rdquo", "\u201d", "bull", "\u2022", "hellip", "\u2026", "trade", "\u2122"));
    NAMED_REFERENCES.putAll(Map.of("zwnj", "\u200c", "zwj", "\u200d", "ensp", " ", "emsp", " "));
  }

  private HtmlCharacterReferences() {}

  /** Decodes the numeric references in an attribute value. */
  static String decodeNumeric(String value) {
    return value.contains("&#")
        ? NUMERIC_REFERENCE
            .matcher(value)
            .replaceAll(found -> Matcher.quoteReplacement(text(found.group(1))))
        : value;
  }

  /**
   * Decodes a reference given without its ampersand and semicolon; an unknown one is returned as
   * text.
   */
  static String text(String reference) {
    if (!reference.startsWith("#")) {
      String known = NAMED_REFERENCES.get(reference);
      return known == null ? "&" + reference : known;
    }
    boolean isHex = reference.startsWith("x", 1) || reference.startsWith("X", 1);
    try {
      int code = Integer.parseInt(reference.substring(isHex ? 2 : 1), isHex ? 16 : 10);
      return Character.isValidCodePoint(code) ? Character.toString(code) : "\ufffd";
    } catch (NumberFormatException e) {
      return "&" + reference;
    }
  }
}
