package dev.staffetta.migrate.source;

import java.io.IOException;
import java.io.InputStream;

/** Converts line ends to LF: CRs before an LF are dropped, and any other CR is a line end. */
final class LfInputStream extends InputStream {
  private static final int NONE = -2;

  private final InputStream in;
  private long pendingLineEnds;
  private int afterLineEnds = NONE;

  /**
   * Wraps a stream.
   *
   * @param in is read byte by byte, so it should be buffered
   */
  LfInputStream(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    if (afterLineEnds == NONE) {
      afterLineEnds = in.read();
      while (afterLineEnds == '\r') {
        pendingLineEnds++;
        afterLineEnds = in.read();
      }
      pendingLineEnds = afterLineEnds == '\n' ? 0 : pendingLineEnds;
    }
    if (pendingLineEnds > 0) {
      pendingLineEnds--;
      return '\n';
    }
    int octet = afterLineEnds;
    afterLineEnds = NONE;
    return octet;
  }

  /** Unlike the inherited method, this one does not take a failure for the end of the input. */
  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    for (int count = 0; count < length; count++) {
      int octet = read();
      if (octet < 0) {
        return count == 0 ? -1 : count;
      }
      bytes[from + count] = (byte) octet;
    }
    return length;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
