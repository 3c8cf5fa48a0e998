package dev.staffetta.wire;

import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Splits a byte stream into a protocol's frames: lines, literals and data chunks. Its buffer is
 * bounded: input over a limit yields a frame that reports it, never an exception. Not thread-safe.
 *
 * <p>The frames do not depend on how the stream is segmented, except for the boundaries of data
 * chunks.
 *
 * @param <F> the protocol's frames
 */
public interface Framer<F> {
  /**
   * What the session tells its framer: how the next bytes are to be cut. Each protocol has its own.
   */
  interface Mode {}

  /** Takes the next segment of the stream. */
  void offer(ByteString bytes);

  /** The next frame; empty: more bytes are needed. */
  Optional<F> poll();

  /**
   * Whether the reply to the last frame may wait for the next one: the client has sent more, and
   * reads the replies to all of it together.
   */
  default boolean isReplyGrouped() {
    return false;
  }

  /**
   * Changes how the bytes from here on are cut, those already offered and not yet polled included.
   */
  void mode(Mode mode);

  /**
   * Drops what is buffered: what a client sent in plain text must not be taken for what came by TLS
   * (RFC 3207 6).
   */
  void reset();
}
