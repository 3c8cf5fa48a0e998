package dev.staffetta.dkim;

import java.nio.charset.StandardCharsets;

/**
 * A header field of a message.
 *
 * @param name lower-case
 * @param octets the whole field as it came, without the line end behind it; a character an octet
 */
record DkimHeaderField(String name, String octets) {
  /** What stands behind the colon. */
  String value() {
    return octets.substring(octets.indexOf(':') + 1);
  }

  /** The relaxed form (RFC 6376 3.4.2), without CRLF. */
  String relaxed() {
    StringBuilder relaxed = new StringBuilder(octets.length()).append(name).append(':');
    int start = relaxed.length();
    boolean isSpacePending = false;
    for (int i = octets.indexOf(':') + 1; i < octets.length(); i++) {
      char octet = octets.charAt(i);
      if (octet == ' ' || octet == '\t') {
        isSpacePending = true;
      } else if (!isLineEnd(i)) {
        if (isSpacePending && relaxed.length() > start) {
          relaxed.append(' ');
        }
        isSpacePending = false;
        relaxed.append(octet);
      }
    }
    return relaxed.toString();
  }

  /** Whether a line ends here: {@code mime.HeaderReader} knows a bare LF as one, no bare CR. */
  private boolean isLineEnd(int at) {
    char octet = octets.charAt(at);
    return octet == '\n'
        || (octet == '\r' && at + 1 < octets.length() && octets.charAt(at + 1) == '\n');
  }

  /** A text that has a character an octet, as octets. */
  static byte[] octets(CharSequence text) {
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
