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
  private final Queue<ByteString> waiting = new ArrayDeque<>();

  /** The segment at hand; its octets from {@link #position} to {@link #end} are not cut yet. */
  byte[] octets = new byte[0];

  int position;
  int end;

  void offer(ByteString segment) {
    if (segment.nonEmpty()) {
      waiting.add(segment);
    }
  }

  /** Whether there is an octet at {@link #position}; takes up the next segment if need be. */
  boolean advance() {
    if (position < end) {
      return true;
    }
    ByteString next = waiting.poll();
    if (next == null) {
      octets = new byte[0];
      position = 0;
      end = 0;
      return false;
    }
    // Not written to, here or by anyone, so that slices of it may be handed on without copying.
    octets = next.toArrayUnsafe();
    position = 0;
    end = octets.length;
    return true;
  }

  /** Whether a line ends in the segment at hand. */
  boolean hasLineEnd() {
    for (int i = position; i < end; i++) {
      if (octets[i] == '\n') {
        return true;
      }
    }
    return false;
  }

  /** The octets from {@link #position} up to {@code to}, not copied; moves there. */
  ByteString take(int to) {
    ByteString taken = ByteString.fromArrayUnsafe(octets, position, to - position);
    position = to;
    return taken;
  }

  void clear() {
    waiting.clear();
    octets = new byte[0];
    position = 0;
    end = 0;
  }
}
