package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/** Reads lines in chunks of bounded size, and counts the bytes. Not thread-safe. */
final class LineInput {
  private final InputStream in;
  private final byte[] buffer = new byte[64 * 1024];
  private int chunkStart;
  private int chunkEnd;
  private int nextIndex;
  private int bufferedBytes;
  private long position;

  /**
   * Wraps a stream.
   *
   * @param position the offset of the stream's first byte
   */
  LineInput(InputStream in, long position) {
    this.in = in;
    this.position = position;
  }

  /** Moves to the next line, or to the next chunk of a long one; false at the end of the input. */
  boolean advance() throws IOException {
    int scanned = nextIndex;
    while (true) {
      while (scanned < bufferedBytes) {
        if (buffer[scanned++] == '\n') {
          return take(scanned);
        }
      }
      System.arraycopy(buffer, nextIndex, buffer, 0, bufferedBytes - nextIndex);
      bufferedBytes -= nextIndex;
      scanned = bufferedBytes;
      nextIndex = 0;
      int read =
          bufferedBytes == buffer.length
              ? -1
              : in.read(buffer, bufferedBytes, buffer.length - bufferedBytes);
      if (read < 0) {
        return take(bufferedBytes);
      }
      bufferedBytes += read;
    }
  }

  private boolean take(int until) {
    chunkStart = nextIndex;
    chunkEnd = until;
    nextIndex = until;
    position += chunkEnd - chunkStart;
    return chunkEnd > chunkStart;
  }

  /** The offset after the current chunk. */
  long position() {
    return position;
  }

  int length() {
    return chunkEnd - chunkStart;
  }

  byte at(int index) {
    return buffer[chunkStart + index];
  }

  boolean endsLine() {
    return chunkEnd > chunkStart && buffer[chunkEnd - 1] == '\n';
  }

  boolean isBlank() {
    return endsLine() && (length() == 1 || (length() == 2 && at(0) == '\r'));
  }

  boolean hasAt(int index, byte[] expected) {
    return index + expected.length <= length()
        && Arrays.equals(
            buffer,
            chunkStart + index,
            chunkStart + index + expected.length,
            expected,
            0,
            expected.length);
  }

  /** The current chunk without its line end, one character per byte. */
  String text() {
    int size = length() - (endsLine() ? 1 : 0);
    size -= endsLine() && size > 0 && at(size - 1) == '\r' ? 1 : 0;
    return new String(buffer, chunkStart, size, ISO_8859_1);
  }

  /** Writes the current chunk, starting at an index. */
  void writeTo(OutputStream out, int index) throws IOException {
    out.write(buffer, chunkStart + index, length() - index);
  }

  /** Copies the bytes that follow the current chunk. */
  void copy(long count, OutputStream out) throws IOException {
    for (long left = count; left > 0; left -= length()) {
      if (nextIndex == bufferedBytes) {
        nextIndex = 0;
        bufferedBytes = Math.max(0, in.read(buffer));
        if (bufferedBytes == 0) {
          throw new EOFException("the server closed the connection");
        }
      }
      take(nextIndex + (int) Math.min(left, bufferedBytes - nextIndex));
      writeTo(out, 0);
    }
  }
}
