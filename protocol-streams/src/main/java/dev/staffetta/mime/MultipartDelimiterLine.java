package dev.staffetta.mime;

import java.util.Arrays;

/**
 * A line that begins with two hyphens and may be a multipart delimiter (RFC 2046 5.1.1). Shares the
 * line's bytes, so it is valid only while that line is being examined.
 */
final class MultipartDelimiterLine {
  private static final int HYPHENS = 2;

  private final byte[] line;
  private final int size;

  /**
   * A line without its line end.
   *
   * @param size how many bytes of {@code line} it has
   */
  MultipartDelimiterLine(byte[] line, int size) {
    this.line = line;
    this.size = size;
  }

  /** Whether this boundary stands behind the hyphens. */
  boolean has(byte[] boundary) {
    int end = HYPHENS + boundary.length;
    return end <= size && Arrays.equals(line, HYPHENS, end, boundary, 0, boundary.length);
  }

  /** Whether two more hyphens follow it: no part comes behind such a line. */
  boolean isClosing(byte[] boundary) {
    int after = HYPHENS + boundary.length;
    return after + HYPHENS <= size && line[after] == '-' && line[after + 1] == '-';
  }

  /** Whether nothing follows it but those hyphens and white space. */
  boolean isOnly(byte[] boundary) {
    int after = HYPHENS + boundary.length + (isClosing(boundary) ? HYPHENS : 0);
    for (int i = after; i < size; i++) {
      if (line[i] != ' ' && line[i] != '\t') {
        return false;
      }
    }
    return true;
  }
}
