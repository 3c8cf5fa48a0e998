package dev.staffetta.imap.fetch;

import dev.staffetta.mime.OctetSearch;
import dev.staffetta.wire.NulReplacer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * A growing buffer of response bytes that can write the string types of RFC 9051 4.3. Used by one
 * thread.
 *
 * <p>A {@code String} passed to it is raw message text: one char per octet (ISO 8859-1), as it was
 * sent.
 */
final class ImapResponseWriter {
  private byte[] buffer;
  private int size;

  /**
   * @param capacity in bytes, to start with
   */
  ImapResponseWriter(int capacity) {
    buffer = new byte[capacity];
  }

  /** Bytes written and not yet taken. */
  int size() {
    return size;
  }

  /** What was written since the last taking; the writer is empty then. */
  byte[] take() {
    byte[] taken = Arrays.copyOf(buffer, size);
    size = 0;
    return taken;
  }

  /** All that was written, without a copy; nothing is written any more. */
  ByteString toByteString() {
    return ByteString.fromArrayUnsafe(buffer, 0, size);
  }

  /** Writes text of the protocol, octets as they are. */
  @SuppressWarnings("deprecation") // It drops the high bytes of chars, which is what is wanted.
  ImapResponseWriter ascii(String text) {
    int length = text.length();
    ensure(length);
    text.getBytes(0, length, buffer, size);
    size += length;
    return this;
  }

  ImapResponseWriter bytes(byte[] bytes) {
    return bytes(bytes, 0, bytes.length);
  }

  ImapResponseWriter bytes(byte[] bytes, int from, int length) {
    ensure(length);
    System.arraycopy(bytes, from, buffer, size, length);
    size += length;
    return this;
  }

  /** Writes what a literal holds: a NUL, which none may (RFC 3501 9, CHAR8), as a question mark. */
  ImapResponseWriter literalBytes(byte[] octets) {
    int at = size;
    bytes(octets);
    NulReplacer.replaceIn(buffer, at, size);
    return this;
  }

  /** Writes a number, at least 0. */
  ImapResponseWriter number(long value) {
    ensure(20);
    if (value < 10) {
      buffer[size++] = (byte) ('0' + value);
      return this;
    }
    int digits = 1;
    for (long least = 10; digits < 19 && value >= least; least *= 10) {
      digits++;
    }
    int end = size + digits;
    long rest = value;
    for (int at = end - 1; at >= size; at--) {
      buffer[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    size = end;
    return this;
  }

  /** Writes NIL or a string. */
  ImapResponseWriter nstring(Optional<String> text) {
    return text.isPresent() ? string(text.get()) : ascii("NIL");
  }

  /**
   * Writes a string: quoted where RFC 3501 9 allows it, else a literal. NUL, which no string can
   * hold, is left out.
   */
  ImapResponseWriter string(String octets) {
    int start = size;
    ascii("\"").ascii(octets);
    for (int i = start + 1; i < size; i++) {
      byte b = buffer[i];
      if (b <= '\r' || b == '"' || b == '\\') {
        // Something that may need care: once more from the start.
        size = start;
        return careful(octets);
      }
    }
    return ascii("\"");
  }

  private ImapResponseWriter careful(String octets) {
    String text = octets.indexOf('\0') < 0 ? octets : octets.replace("\0", "");
    return isQuotable(text) ? quoted(text) : literal(text);
  }

  private static boolean isQuotable(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\r' || c == '\n' || c > 0x7f) {
        return false;
      }
    }
    return true;
  }

  private ImapResponseWriter quoted(String text) {
    ensure(2 * text.length() + 2);
    buffer[size++] = '"';
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        buffer[size++] = '\\';
      }
      buffer[size++] = (byte) c;
    }
    buffer[size++] = '"';
    return this;
  }

  private ImapResponseWriter literal(String text) {
    return literalHeader(text.length()).ascii(text);
  }

  /** Announces a literal of so many octets, which must follow. */
  ImapResponseWriter literalHeader(long length) {
    return ascii("{").number(length).ascii("}\r\n");
  }

  /** Writes octets of any kind: a literal8 if there is a NUL among them (RFC 9051 7.5.2). */
  ImapResponseWriter binary(byte[] octets) {
    return binaryHeader(octets.length, hasNul(octets)).bytes(octets);
  }

  /** Announces so many octets, which must follow. */
  ImapResponseWriter binaryHeader(long length, boolean hasNul) {
    return ascii(hasNul ? "~" : "").literalHeader(length);
  }

  static boolean hasNul(byte[] octets) {
    return OctetSearch.first('\0', octets, 0, octets.length) < octets.length;
  }

  private void ensure(int more) {
    if (buffer.length - size < more) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, size + more));
    }
  }
}
