package dev.staffetta.smtp.framing;

import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.pekko.util.ByteString;

/**
 * Received octets that are not yet framed: the current stream segment as an array, and further
 * segments queued behind it. Modified only by the framer and its decoders, on the connection's
 * stage.
 */
final class SmtpInputBuffer {
  private final Queue<ByteString> queuedSegments = new ArrayDeque<>();

  /** The current segment; its octets from {@link #position} to {@link #end} are not yet framed. */
  byte[] octets = new byte[0];

  int position;
  int end;

  void offer(ByteString segment) {
    if (segment.nonEmpty()) {
      queuedSegments.add(segment);
    }
  }

  /**
   * Returns whether an octet is available at {@link #position}, moving to the next segment if
   * necessary.
   */
  boolean advance() {
    if (position < end) {
      return true;
    }
    ByteString next = queuedSegments.poll();
    if (next == null) {
      octets = new byte[0];
      position = 0;
      end = 0;
      return false;
    }
    // The array is never modified, so slices of it may be passed on without copying.
    octets = next.toArrayUnsafe();
    position = 0;
    end = octets.length;
    return true;
  }

  /** Whether the rest of the current segment contains an LF. */
  boolean hasLineEnd() {
    for (int i = position; i < end; i++) {
      if (octets[i] == '\n') {
        return true;
      }
    }
    return false;
  }

  /** Consumes and returns the octets from {@link #position} up to {@code to}, without copying. */
  ByteString take(int to) {
    ByteString taken = ByteString.fromArrayUnsafe(octets, position, to - position);
    position = to;
    return taken;
  }

  void clear() {
    queuedSegments.clear();
    octets = new byte[0];
    position = 0;
    end = 0;
  }
}
