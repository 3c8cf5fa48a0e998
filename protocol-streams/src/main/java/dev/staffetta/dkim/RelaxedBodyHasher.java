package dev.staffetta.dkim;

/**
 * Hashes a body with relaxed canonicalization (RFC 6376 3.4.4): runs of white space become one
 * space, and white space at the end of a line and empty lines at the end are removed.
 */
final class RelaxedBodyHasher extends BodyHasher {
  // What was seen, but may turn out to be left out.

  private long emptyLines;
  private boolean isSpacePending;
  private boolean isCrPending;
  private boolean isLineStarted;

  @Override
  void offer(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      offer(bytes[i]);
    }
  }

  private void offer(byte octet) {
    if (isCrPending) {
      isCrPending = false;
      if (octet == '\n') {
        endLine();
        return;
      }
      content((byte) '\r');
    }
    if (octet == '\r') {
      isCrPending = true;
    } else if (octet == ' ' || octet == '\t') {
      isSpacePending = true;
    } else {
      content(octet);
    }
  }

  private void endLine() {
    isSpacePending = false;
    if (isLineStarted) {
      crlf();
    } else {
      emptyLines++;
    }
    isLineStarted = false;
  }

  private void content(byte octet) {
    for (; emptyLines > 0; emptyLines--) {
      crlf();
    }
    if (isSpacePending) {
      write((byte) ' ');
      isSpacePending = false;
    }
    write(octet);
    isLineStarted = true;
  }

  @Override
  void end() {
    if (isCrPending) {
      content((byte) '\r');
    }
    if (isLineStarted) {
      crlf();
    }
  }
}
