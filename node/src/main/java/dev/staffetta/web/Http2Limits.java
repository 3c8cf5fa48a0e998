package dev.staffetta.web;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;

/**
 * Limits what an HTTP/2 client can make the server buffer before a request is complete. The library
 * waits for whole frames and whole headers, however large or slow they are. Used only by one
 * connection's stage.
 */
final class Http2Limits {
  /** No client may send larger ones, since this server does not say that it takes them. */
  private static final int MAX_FRAME_SIZE = 16_384; // RFC 9113 4.2

  /** With all the frames that go on with it (RFC 9113 6.10, 10.5). */
  private static final int MAX_HEADER_SIZE = 65_536;

  private static final int PREFACE = 24; // RFC 9113 3.4
  private static final int HEADERS = 1;
  private static final int CONTINUATION = 9;
  private static final int END_HEADERS = 4;

  private final long longest;
  private final LongSupplier nanoTime;

  /** The beginning of a frame, which says how long it is, and what (RFC 9113 4.1). */
  private final byte[] beginning = new byte[9];

  private int known;

  /** Bytes until the next frame begins. */
  private int rest = PREFACE;

  /** Bytes of a header that goes on in the next frame. */
  private int header;

  private long since;

  /**
   * Nothing was sent yet.
   *
   * @param longest that a frame, or a header, may take to come
   */
  Http2Limits(Duration longest) {
    this(longest, System::nanoTime);
  }

  Http2Limits(Duration longest, LongSupplier nanoTime) {
    this.longest = longest.toNanos();
    this.nanoTime = nanoTime;
    this.since = nanoTime.getAsLong();
  }

  /**
   * The same bytes, if they are within the limits. Else it fails as a broken connection does: after
   * errors of the protocol the library says GOAWAY, and waits for the client to go.
   */
  ByteString check(ByteString bytes) {
    long now = nanoTime.getAsLong();
    if (!isBetweenFrames() && now - since > longest) {
      throw new StreamTcpException("a frame or a header takes too long");
    }
    int at = 0;
    while (at < bytes.size()) {
      if (isBetweenFrames()) {
        since = now;
      }
      if (rest > 0) {
        int passed = Math.min(rest, bytes.size() - at);
        rest -= passed;
        at += passed;
      } else {
        beginning[known] = bytes.apply(at);
        known++;
        at++;
        if (known == beginning.length) {
          known = 0;
          begin();
        }
      }
    }
    return bytes;
  }

  private boolean isBetweenFrames() {
    return rest == 0 && known == 0 && header == 0;
  }

  private void begin() {
    rest = (beginning[0] & 0xff) << 16 | (beginning[1] & 0xff) << 8 | (beginning[2] & 0xff);
    if (rest > MAX_FRAME_SIZE) {
      throw new StreamTcpException("a frame of " + rest + " bytes");
    }
    int type = beginning[3];
    if (type == HEADERS || type == CONTINUATION) {
      // Empty frames count, too: there could be any number.
      header += beginning.length + rest;
      if (header > MAX_HEADER_SIZE) {
        throw new StreamTcpException("a header of more than " + MAX_HEADER_SIZE + " bytes");
      }
      if ((beginning[4] & END_HEADERS) != 0) {
        header = 0;
      }
    }
  }
}
