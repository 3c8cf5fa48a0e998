package dev.staffetta.migrate.archive;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Converts CRLF to LF, as Maildir and mbox files have it. A CRLF after another CR stays, so that
 * converting back gives the same bytes.
 */
final class LfOutputStream extends OutputStream {
  private final OutputStream out;
  private boolean isCrHeld;
  private boolean isAfterCr;

  LfOutputStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    byte[] converted = new byte[length + 1];
    int size = 0;
    for (int i = from; i < from + length; i++) {
      byte octet = bytes[i];
      if (isCrHeld && octet != '\n') {
        converted[size++] = '\r';
      }
      isCrHeld = octet == '\r' && !isAfterCr;
      isAfterCr = octet == '\r';
      if (!isCrHeld) {
        converted[size++] = octet;
      }
    }
    out.write(converted, 0, size);
  }

  @Override
  public void close() throws IOException {
    try (out) {
      if (isCrHeld) {
        out.write('\r');
      }
    }
  }
}
