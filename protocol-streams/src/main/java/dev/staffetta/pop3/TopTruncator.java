package dev.staffetta.pop3;

import org.apache.pekko.util.ByteString;

/**
 * Cuts a message off after its header, the blank line and some lines of its body (RFC 1939 7, TOP).
 * A line ends at LF, whether a CR precedes it or not.
 */
final class TopTruncator {
  private final int maxBodyLines;
  private int bodyLinesSeen;
  private boolean isInBody;
  private boolean isDone;

  /** Whether the current line is empty so far, ignoring CR. */
  private boolean isLineBlank = true;

  TopTruncator(int maxBodyLines) {
    this.maxBodyLines = maxBodyLines;
  }

  /** Whether all requested lines have been passed on. */
  boolean isDone() {
    return isDone;
  }

  /** Returns the part of the next chunk that belongs to the TOP response. */
  ByteString take(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    for (int i = 0; i < bytes.length && !isDone; i++) {
      if (bytes[i] == '\n') {
        endLine();
        if (isDone) {
          return chunk.take(i + 1);
        }
      } else if (bytes[i] != '\r') {
        isLineBlank = false;
      }
    }
    return isDone ? ByteString.emptyByteString() : chunk;
  }

  private void endLine() {
    if (isInBody) {
      bodyLinesSeen++;
    } else if (isLineBlank) {
      isInBody = true;
    }
    isLineBlank = true;
    isDone = isInBody && bodyLinesSeen >= maxBodyLines;
  }
}
