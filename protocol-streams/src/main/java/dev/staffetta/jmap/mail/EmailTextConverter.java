package dev.staffetta.jmap.mail;

import java.nio.charset.StandardCharsets;

/** Converts email text into strings that JSON can carry. */
final class EmailTextConverter {
  private EmailTextConverter() {}

  /** Octets that say no charset, a char each: UTF-8, with a mark for what is none. */
  static String decodeAsUtf8(String octets) {
    return octets.chars().allMatch(c -> c < 0x80)
        ? octets
        : new String(octets.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** The start of a text, no more than so many bytes of UTF-8, no character cut. */
  static String truncate(String text, int bytes) {
    if (text.length() * 3L <= bytes) {
      return text;
    }
    int size = 0;
    int at = 0;
    while (at < text.length()) {
      int c = text.codePointAt(at);
      size += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
      if (size > bytes) {
        return text.substring(0, at);
      }
      at += Character.charCount(c);
    }
    return text;
  }
}
