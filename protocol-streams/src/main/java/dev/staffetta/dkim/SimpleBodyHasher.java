package dev.staffetta.dkim;

/**
 * Hashes a body with simple canonicalization (RFC 6376 3.4.3): unchanged, except that trailing
 * empty lines are removed and it ends with CRLF.
 */
final class SimpleBodyHasher extends BodyHasher {
  /** CRLFs that were seen, but may be the end. */
  private long lineEnds;

  private boolean isCrPending;

  @Override
  void offer(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      byte octet = bytes[i];
      if (isCrPending) {
        isCrPending = false;
        if (octet == '\n') {
          lineEnds++;
          continue;
        }
        content((byte) '\r');
      }
      if (octet == '\r') {
        isCrPending = true;
      } else {
        content(octet);
      }
    }
  }

  private void content(byte octet) {
    for (; lineEnds > 0; lineEnds--) {
      crlf();
    }
    write(octet);
  }

  @Override
  void end() {
    if (isCrPending) {
      content((byte) '\r');
    }
    crlf();
  }
}
