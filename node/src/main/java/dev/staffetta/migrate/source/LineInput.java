package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/** Reads lines in pieces of bounded size, and counts the bytes. Not thread-safe. */
final class LineInput {
  private final InputStream in;
  private final byte[] buffer = new byte[64 * 1024];
  private int start;
  private int end;
  private int next;
  private int filled;
  private long position;

  /**
   * @param position of the stream's first byte
   */
  LineInput(InputStream in, long position) {
    this.in = in;
    this.position = position;
  }

  /** Moves to the next line, or to the next piece of a long one; false at the end of the input. */
  boolean advance() throws IOException {
    int scanned = next;
    while (true) {
      while (scanned < filled) {
        if (buffer[scanned++] == '\n') {
          return take(scanned);
        }
      }
      System.arraycopy(buffer, next, buffer, 0, filled - next);
      filled -= next;
      scanned = filled;
      next = 0;
      int read = filled == buffer.length ? -1 : in.read(buffer, filled, buffer.length - filled);
      if (read < 0) {
        return take(filled);
      }
      filled += read;
    }
  }

  private boolean take(int until) {
    start = next;
    end = until;
    next = until;
    position += end - start;
    return end > start;
  }

  /** The offset after the current piece. */
  long position() {
    return position;
  }

  int length() {
    return end - start;
  }

  byte at(int index) {
    return buffer[start + index];
  }

  boolean endsLine() {
    return end > start && buffer[end - 1] == '\n';
  }

  boolean isBlank() {
    return endsLine() && (length() == 1 || (length() == 2 && at(0) == '\r'));
  }

  boolean hasAt(int index, byte[] expected) {
    return index + expected.length <= length()
        && Arrays.equals(
            buffer, start + index, start + index + expected.length, expected, 0, expected.length);
  }

  /** The piece without its line end, a character for each byte. */
  String text() {
    int size = length() - (endsLine() ? 1 : 0);
    size -= endsLine() && size > 0 && at(size - 1) == '\r' ? 1 : 0;
    return new String(buffer, start, size, ISO_8859_1);
  }

  /** Writes the piece from an index on. */
  void writeTo(OutputStream out, int index) throws IOException {
    out.write(buffer, start + index, length() - index);
  }

  /** Copies the bytes that follow the current piece. */
  void copy(long count, OutputStream out) throws IOException {
    for (long left = count; left > 0; left -= length()) {
      if (next == filled) {
        next = 0;
        filled = Math.max(0, in.read(buffer));
        if (filled == 0) {
          throw new EOFException("the server closed the connection");
        }
      }
      take(next + (int) Math.min(left, filled - next));
      writeTo(out, 0);
    }
  }
}
