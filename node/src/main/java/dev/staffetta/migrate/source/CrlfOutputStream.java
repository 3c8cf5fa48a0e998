package dev.staffetta.migrate.source;

import java.io.IOException;
import java.io.OutputStream;

/** Converts each LF that does not follow a CR to CRLF. */
final class CrlfOutputStream extends OutputStream {
  private final OutputStream out;
  private byte[] converted = new byte[1024];
  private boolean isAfterCr;

  CrlfOutputStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    if (converted.length < 2 * length) {
      converted = new byte[2 * length];
    }
    int size = 0;
    for (int i = from; i < from + length; i++) {
      if (bytes[i] == '\n' && !isAfterCr) {
        converted[size++] = '\r';
      }
      converted[size++] = bytes[i];
      isAfterCr = bytes[i] == '\r';
    }
    out.write(converted, 0, size);
  }
}
