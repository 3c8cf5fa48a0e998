package dev.staffetta.mime;

import java.util.Optional;
import java.util.Set;

/**
 * Decodes a Content-Transfer-Encoding (RFC 2045 6), chunk by chunk. Accepts any input. Not
 * thread-safe; one instance per body.
 */
public interface TransferDecoder {
  /** The decoder of a body with this encoding, lower-case; an unknown one is left as it is. */
  static TransferDecoder of(Optional<String> encoding) {
    return switch (encoding.orElse("")) {
      case "base64" -> base64();
      case "quoted-printable" -> quotedPrintable();
      default -> new IdentityDecoder();
    };
  }

  /** Whether it is known what such an encoding, lower-case, does; without one it is 7bit. */
  static boolean isKnown(Optional<String> encoding) {
    return isIdentity(encoding)
        || encoding.get().equals("base64")
        || encoding.get().equals("quoted-printable");
  }

  /** Whether such an encoding leaves a body as it is (RFC 2045 6.2). */
  static boolean isIdentity(Optional<String> encoding) {
    return encoding.isEmpty() || Set.of("7bit", "8bit", "binary").contains(encoding.get());
  }

  /** Decodes base64 (RFC 2045 6.8). */
  static TransferDecoder base64() {
    return new Base64Decoder();
  }

  /** Decodes quoted-printable (RFC 2045 6.7). */
  static TransferDecoder quotedPrintable() {
    return new QuotedPrintableDecoder();
  }

  /** What the bytes from {@code from} up to {@code to} complete. */
  byte[] decode(byte[] bytes, int from, int to);

  /** What was still held back; the body has ended. */
  byte[] finish();
}
