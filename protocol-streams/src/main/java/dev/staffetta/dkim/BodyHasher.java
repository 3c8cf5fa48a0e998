package dev.staffetta.dkim;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes the digest of a canonicalized message body, chunk by chunk. Belongs to one stream. */
abstract sealed class BodyHasher permits RelaxedBodyHasher, SimpleBodyHasher {
  private final MessageDigest digest;
  private final byte[] buffer = new byte[8192];
  private int buffered;

  BodyHasher() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  /** Takes more of the body. */
  abstract void offer(byte[] bytes, int from, int to);

  /** Writes what is left when the body has ended. */
  abstract void end();

  /** The digest, once. */
  final byte[] finish() {
    end();
    digest.update(buffer, 0, buffered);
    return digest.digest();
  }

  final void write(byte octet) {
    if (buffered == buffer.length) {
      digest.update(buffer, 0, buffered);
      buffered = 0;
    }
    buffer[buffered++] = octet;
  }

  final void crlf() {
    write((byte) '\r');
    write((byte) '\n');
  }
}
