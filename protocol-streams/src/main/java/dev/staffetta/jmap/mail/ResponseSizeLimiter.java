package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JsonSizeEstimator;

/**
 * Limits how much sender-controlled data goes into the response to one call. It is counted
 * incrementally, so that hundreds of emails with a megabyte of header each are not all in memory
 * before the limit is detected. Used by one step at a time, possibly on different threads.
 */
final class ResponseSizeLimiter {
  private long left;

  ResponseSizeLimiter(JmapCallContext context) {
    this.left = context.settings().maxResponseSizeInBytes();
  }

  /** The same piece; fails when there is no room for it. */
  synchronized <T extends JsonNode> T charge(T piece) {
    left -= JsonSizeEstimator.of(piece, left);
    if (left < 0) {
      throw tooLong();
    }
    return piece;
  }

  /** Fails when there is no room for a piece that has as many characters already. */
  synchronized void require(long characters) {
    if (characters > left) {
      throw tooLong();
    }
  }

  private static JmapMethodException tooLong() {
    return new JmapMethodException(
        "requestTooLarge", "these emails are too large for one response");
  }
}
