package dev.staffetta.imap.grammar;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/** Mailbox names on the wire: the modified UTF-7 of RFC 3501 5.1.3. */
public final class ModifiedUtf7 {
  private ModifiedUtf7() {}

  /** Encodes a Unicode name as US-ASCII. */
  public static String encode(String name) {
    StringBuilder encoded = new StringBuilder();
    int i = 0;
    while (i < name.length()) {
      char c = name.charAt(i);
      if (c == '&') {
        encoded.append("&-");
        i++;
      } else if (isDirect(c)) {
        encoded.append(c);
        i++;
      } else {
        int from = i;
        while (i < name.length() && !isDirect(name.charAt(i))) {
          i++;
        }
        byte[] utf16 = name.substring(from, i).getBytes(StandardCharsets.UTF_16BE);
        String base64 = Base64.getEncoder().withoutPadding().encodeToString(utf16);
        encoded.append('&').append(base64.replace('/', ',')).append('-');
      }
    }
    return encoded.toString();
  }

  /**
   * Decodes a name strictly. Empty unless the encoding is canonical, which excludes non-ASCII and
   * control characters, an unterminated shift, Base64 of printable ASCII, two shifts in a row,
   * leftover bits and unpaired surrogates.
   */
  public static Optional<String> decode(byte[] wire) {
    return decode(wire, false);
  }

  /**
   * Decodes leniently, for names that people type: an {@code &} that begins no valid shift is an
   * atom character (RFC 3501 9) and represents itself, as in {@code R&D}.
   */
  public static Optional<String> decodeTyped(byte[] wire) {
    return decode(wire, true);
  }

  private static Optional<String> decode(byte[] wire, boolean isLenient) {
    StringBuilder name = new StringBuilder();
    int i = 0;
    boolean afterShift = false;
    while (i < wire.length) {
      char c = (char) (wire[i] & 0xff);
      if (!isDirect(c)) {
        return Optional.empty();
      }
      if (c != '&') {
        name.append(c);
        i++;
        afterShift = false;
        continue;
      }
      int end = indexOf(wire, (byte) '-', i + 1);
      if (end == i + 1) {
        name.append('&');
        afterShift = false;
        i = end + 1;
        continue;
      }
      Optional<String> shifted =
          end < 0 || afterShift
              ? Optional.empty()
              : decodeShift(Arrays.copyOfRange(wire, i + 1, end));
      if (shifted.isEmpty() && !isLenient) {
        return Optional.empty();
      }
      name.append(shifted.orElse("&"));
      afterShift = shifted.isPresent();
      i = afterShift ? end + 1 : i + 1;
    }
    return Optional.of(name.toString());
  }

  /** Decodes the Base64 between {@code &} and {@code -}. */
  private static Optional<String> decodeShift(byte[] base64) {
    for (int i = 0; i < base64.length; i++) {
      if (base64[i] == '/' || base64[i] == '=') {
        return Optional.empty();
      }
      if (base64[i] == ',') {
        base64[i] = '/';
      }
    }
    try {
      byte[] utf16 = Base64.getDecoder().decode(base64);
      if (!Arrays.equals(Base64.getEncoder().withoutPadding().encode(utf16), base64)) {
        return Optional.empty();
      }
      CharBuffer text = StandardCharsets.UTF_16BE.newDecoder().decode(ByteBuffer.wrap(utf16));
      boolean isCanonical = text.chars().noneMatch(c -> isDirect((char) c) || c < ' ' || c == 0x7f);
      return isCanonical ? Optional.of(text.toString()) : Optional.empty();
    } catch (IllegalArgumentException | CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static int indexOf(byte[] bytes, byte wanted, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /** Whether a character represents itself (except that {@code &} is written {@code &-}). */
  private static boolean isDirect(char c) {
    return c >= 0x20 && c <= 0x7e;
  }
}
