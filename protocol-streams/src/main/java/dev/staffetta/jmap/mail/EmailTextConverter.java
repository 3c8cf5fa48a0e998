package dev.staffetta.jmap.mail;

import java.nio.charset.StandardCharsets;

/** Converts email text into strings that JSON can carry. */
final class EmailTextConverter {
  private EmailTextConverter() {}

  /**
   * Decodes unlabelled octets, one per char, as UTF-8; invalid sequences become replacement
   * characters.
   */
  static String decodeAsUtf8(String octets) {
    return octets.chars().allMatch(c -> c < 0x80)
        ? octets
        : new String(octets.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** Truncates a text to the given number of UTF-8 bytes without splitting a character. */
  static String truncate(String text, int maxBytes) {
    if (text.length() * 3L <= maxBytes) {
      return text;
    }
    int size = 0;
    int at = 0;
    while (at < text.length()) {
      int c = text.codePointAt(at);
      size += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
      if (size > maxBytes) {
        return text.substring(0, at);
      }
      at += Character.charCount(c);
    }
    return text;
  }
}
