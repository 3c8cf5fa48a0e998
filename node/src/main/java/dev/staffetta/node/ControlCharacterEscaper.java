package dev.staffetta.node;

import java.util.Locale;

/**
 * Escapes text for a terminal or a log. Untrusted text could control the terminal, forge another
 * line or reverse the direction of adjacent text. Such characters become Unicode escapes, which
 * JSON reads back as the same text.
 */
public final class ControlCharacterEscaper {
  private ControlCharacterEscaper() {}

  /** One line, or a part of one. */
  public static String escape(String text) {
    return escape(text, false);
  }

  /** Whole lines, whose ends stay. */
  public static String escapeLines(String text) {
    return escape(text, true);
  }

  private static String escape(String text, boolean hasLines) {
    StringBuilder visible = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            c -> {
              if ((c == '\n' && hasLines) || isHarmless(c)) {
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
      // Some scripts and many emoji need the joiners; all others are marks of direction and the
      // like.
      case Character.FORMAT -> c == 0x200c || c == 0x200d;
      default -> true;
    };
  }
}
