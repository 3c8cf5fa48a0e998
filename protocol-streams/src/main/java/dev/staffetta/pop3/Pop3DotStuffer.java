package dev.staffetta.pop3;

import dev.staffetta.mime.OctetSearch;
import java.io.ByteArrayOutputStream;
import org.apache.pekko.util.ByteString;

/**
 * Makes the bytes of a message the lines of a multi-line response, chunk by chunk (RFC 1939 3): a
 * line that begins with a dot gets one more, and after the last line comes the dot alone.
 *
 * <p>Nothing else is changed, so a message whose lines end in CRLF arrives byte for byte, and its
 * size is the number of octets sent. Others can only have come by APPEND:
 *
 * <ul>
 *   <li>One that does not end in CRLF gets it, since the response must.
 *   <li>A dot after a lone LF is doubled too. To the letter of the RFC it begins no line, but many
 *       clients end a line at LF, and such a client must not take the message's text for the end of
 *       the response.
 * </ul>
 */
final class Pop3DotStuffer {
  private static final ByteString END = ByteString.fromString(".\r\n");
  private static final ByteString CRLF_END = ByteString.fromString("\r\n.\r\n");

  /** The last two bytes of the message so far; at its start as after a line. */
  private byte beforeLast = '\r';

  private byte last = '\n';

  /** The next bytes of the message as they are sent. */
  ByteString stuff(ByteString chunk) {
    if (chunk.isEmpty()) {
      return chunk;
    }
    byte[] bytes = chunk.toArrayUnsafe();
    int first = nextLeadingDot(bytes, 0);
    ByteString sent = first == bytes.length ? chunk : stuffed(bytes, first);
    beforeLast = bytes.length > 1 ? bytes[bytes.length - 2] : last;
    last = bytes[bytes.length - 1];
    return sent;
  }

  /** Looks for dots, not line ends: Base64 has none. The length if there is no more. */
  private int nextLeadingDot(byte[] bytes, int from) {
    int at = OctetSearch.first('.', bytes, from, bytes.length);
    while (at < bytes.length && (at == 0 ? last : bytes[at - 1]) != '\n') {
      at = OctetSearch.first('.', bytes, at + 1, bytes.length);
    }
    return at;
  }

  private ByteString stuffed(byte[] bytes, int firstDot) {
    ByteArrayOutputStream sent = new ByteArrayOutputStream(bytes.length + 64);
    int from = 0;
    for (int dot = firstDot; dot < bytes.length; dot = nextLeadingDot(bytes, dot + 1)) {
      sent.write(bytes, from, dot - from);
      sent.write('.');
      from = dot;
    }
    sent.write(bytes, from, bytes.length - from);
    return ByteString.fromArrayUnsafe(sent.toByteArray());
  }

  /** What comes after the message's last byte. */
  ByteString end() {
    return beforeLast == '\r' && last == '\n' ? END : CRLF_END;
  }
}
