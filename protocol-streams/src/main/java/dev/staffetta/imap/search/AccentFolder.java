package dev.staffetta.imap.search;

/**
 * Removes the differences that users do not type into a search box: case, accents, ligatures,
 * typographic quotes, invisible characters and the amount of white space. If a text contains
 * another, it still does after both are folded.
 */
public final class AccentFolder {
  private AccentFolder() {}

  public static String fold(String text) {
    return foldCaseFolded(CaseFolder.fold(text));
  }

  /**
   * Like {@link #fold}, for text that {@link CaseFolder} has already folded and thereby decomposed.
   */
  public static String foldCaseFolded(String text) {
    int start = 0;
    while (start < text.length() && isUnchanged(text, start)) {
      start++;
    }
    if (start == text.length()) {
      return text;
    }
    StringBuilder folded = new StringBuilder(text.length()).append(text, 0, start);
    for (int i = start; i < text.length(); i++) {
      append(text.charAt(i), folded);
    }
    return folded.toString();
  }

  private static boolean isUnchanged(String text, int at) {
    char c = text.charAt(at);
    return c == ' ' ? at == 0 || text.charAt(at - 1) != ' ' : c > ' ' && c < 0x80;
  }

  private static void append(char c, StringBuilder folded) {
    if (c > ' ' && c < 0x80) {
      folded.append(c);
    } else if (Character.isWhitespace(c)) {
      if (folded.isEmpty() || folded.charAt(folded.length() - 1) != ' ') {
        folded.append(' ');
      }
    } else if (!isAccent(c) && Character.getType(c) != Character.FORMAT) {
      switch (c) {
        case 'ß' -> folded.append("ss");
        case 'æ' -> folded.append("ae");
        case 'œ' -> folded.append("oe");
        case 'þ' -> folded.append("th");
        case 'ø' -> folded.append('o');
        case 'đ', 'ð' -> folded.append('d');
        case 'ħ' -> folded.append('h');
        case 'ł' -> folded.append('l');
        case '‘', '’', '‚', 'ʼ' -> folded.append('\'');
        case '“', '”', '„' -> folded.append('"');
        case '\u2010' -> folded.append('-');
        default -> folded.append(c);
      }
    }
  }

  /**
   * The diacritics of Latin, Greek and Cyrillic, and the optional vowel points of Hebrew and
   * Arabic. The marks of other scripts, such as Devanagari's vowels, are part of the spelling.
   */
  private static boolean isAccent(char c) {
    return (c >= 0x300 && c <= 0x36F)
        || (c >= 0x591 && c <= 0x670 && Character.getType(c) == Character.NON_SPACING_MARK);
  }
}
