package dev.staffetta.imap.fetch;

import dev.staffetta.wire.NulReplacer;
import org.apache.pekko.util.ByteString;

/**
 * Ensures that a literal has the announced length and contains no NUL, which literals do not allow
 * (RFC 3501 9, CHAR8).
 */
final class LiteralSanitizer implements ByteTransform {
  private final long length;
  private final boolean keepsNul;
  private long taken;

  /**
   * @param length in bytes, which the client was told
   */
  LiteralSanitizer(long length) {
    this(length, false);
  }

  private LiteralSanitizer(long length, boolean keepsNul) {
    this.length = length;
    this.keepsNul = keepsNul;
  }

  /** Leaves each NUL: for what is decoded first, or sent where one may stand. */
  static LiteralSanitizer withNul(long length) {
    return new LiteralSanitizer(length, true);
  }

  @Override
  public ByteString offer(ByteString chunk) {
    taken += chunk.size();
    if (taken > length) {
      throw wrongLength();
    }
    return keepsNul ? chunk : NulReplacer.withoutNul(chunk);
  }

  @Override
  public ByteString finish() {
    if (taken < length) {
      throw wrongLength();
    }
    return ByteString.emptyByteString();
  }

  private IllegalStateException wrongLength() {
    return new IllegalStateException(
        "message content has " + taken + " bytes instead of " + length);
  }
}
