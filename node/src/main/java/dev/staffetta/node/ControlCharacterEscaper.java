package dev.staffetta.node;

import java.util.Locale;

/**
 * Escapes text for a terminal or a log. Untrusted text could control the terminal, forge another
 * line or reverse the direction of adjacent text. Such characters become Unicode escapes, which
 * JSON reads back as the same text.
 */
public final class ControlCharacterEscaper {
  private ControlCharacterEscaper() {}

  /** Escapes text for use within one line; line breaks are escaped too. */
  public static String escape(String text) {
    return escape(text, false);
  }

  /** Escapes text of several lines, keeping its line feeds. */
  public static String escapeLines(String text) {
    return escape(text, true);
  }

  private static String escape(String text, boolean keepsLineFeeds) {
    StringBuilder visible = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            c -> {
              if ((c == '\n' && keepsLineFeeds) || isHarmless(c)) {
                visible.appendCodePoint(c);
              } else {
                for (char unit : Character.toChars(c)) {
                  visible.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
                }
              }
            });
    return visible.toString();
  }

  private static boolean isHarmless(int c) {
    if (c >= ' ' && c <= '~') {
      return true;
    }
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED ->
          false;
      // Some scripts and many emoji need the zero-width joiner and non-joiner; the other format
      // characters are direction marks and the like.
      case Character.FORMAT -> c == 0x200c || c == 0x200d;
      default -> true;
    };
  }
}
