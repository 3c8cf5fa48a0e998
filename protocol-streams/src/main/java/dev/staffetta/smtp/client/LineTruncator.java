package dev.staffetta.smtp.client;

import java.nio.charset.StandardCharsets;

/** Truncates untrusted text to the length of one line before it is stored. */
public final class LineTruncator {
  /** The maximum line length, without CRLF (RFC 5322 2.1.1). */
  public static final int MAX_OCTETS = 998;

  private LineTruncator() {}

  /** Truncates the text to {@link #MAX_OCTETS} octets of UTF-8, at a character boundary. */
  public static String truncate(String text) {
    if (text.length() * 3L <= MAX_OCTETS) {
      return text;
    }
    byte[] octets = text.getBytes(StandardCharsets.UTF_8);
    if (octets.length <= MAX_OCTETS) {
      return text;
    }
    int end = MAX_OCTETS;
    while ((octets[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(octets, 0, end, StandardCharsets.UTF_8);
  }
}
