package dev.staffetta.mime;

import java.io.ByteArrayOutputStream;

/**
 * Folds streamed header lines that are longer than RFC 5322 2.1.1 allows. It folds before white
 * space, which leaves the field unchanged (RFC 5322 2.2.3); failing that after a comma or
 * semicolon; failing that at the length limit. Buffers one line. Not thread-safe.
 */
public final class HeaderFolder {
  /** Without its line end. */
  private static final int MAX_LINE_LENGTH = EightBitScanner.MAX_LINE_LENGTH;

  /** The current line, and a CR that may end it. */
  private final byte[] line = new byte[MAX_LINE_LENGTH + 1];

  private int size;

  /** Writes more of the header, as far as it is known. */
  public void write(byte[] bytes, int from, int to, ByteArrayOutputStream out) {
    for (int i = from; i < to; i++) {
      byte b = bytes[i];
      if (b == '\n') {
        finish(out);
        out.write(b);
      } else {
        if (size > MAX_LINE_LENGTH || (size == MAX_LINE_LENGTH && b != '\r')) {
          fold(out);
        }
        line[size++] = b;
      }
    }
  }

  /** Writes what was held back; nothing follows, or what is not to be folded. */
  public void finish(ByteArrayOutputStream out) {
    out.write(line, 0, size);
    size = 0;
  }

  private void fold(ByteArrayOutputStream out) {
    int text = 0;
    while (text < size && isSpace(line[text])) {
      text++;
    }
    int at = size - 2;
    // White space with text before and behind it: no line may be of white space alone.
    while (at > text && !(isSpace(line[at]) && !isSpace(line[at + 1]))) {
      at--;
    }
    boolean isAtSpace = at > text;
    if (!isAtSpace) {
      at = size - 1;
      while (at > text && line[at - 1] != ',' && line[at - 1] != ';') {
        at--;
      }
      at = at > text ? at : wholeCharacters();
    }
    out.write(line, 0, at);
    out.write('\r');
    out.write('\n');
    System.arraycopy(line, at, line, isAtSpace ? 0 : 1, size - at);
    size -= at;
    if (!isAtSpace) {
      line[0] = ' ';
      size++;
    }
  }

  /** As much of the line as ends with no character of UTF-8 cut. */
  private int wholeCharacters() {
    int end = size - 1;
    while (end > size - 4 && (line[end] & 0xc0) == 0x80) {
      end--;
    }
    return end;
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || b == '\t';
  }
}
