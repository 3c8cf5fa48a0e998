package dev.staffetta.sieve;

import java.nio.charset.StandardCharsets;

/** Converts between text and strings that hold one UTF-8 octet per char. */
final class OctetStrings {
  private OctetStrings() {}

  static String of(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** What is no UTF-8 becomes a replacement character. */
  static String text(String octets) {
    return new String(octets.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** Whether an octet goes on with the character before it. */
  static boolean isContinuation(char octet) {
    return (octet & 0xc0) == 0x80;
  }

  /** The first octets, no more than {@code most}, without half a character at the end. */
  static String truncate(String octets, int most) {
    if (octets.length() <= most) {
      return octets;
    }
    int end = most;
    while (end > 0 && end > most - 4 && isContinuation(octets.charAt(end))) {
      end--;
    }
    return octets.substring(0, end);
  }
}
