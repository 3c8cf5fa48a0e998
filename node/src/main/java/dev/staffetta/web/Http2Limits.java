package dev.staffetta.web;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;

/**
 * Limits what an HTTP/2 client can make the server buffer before a request is complete. The library
 * waits for whole frames and whole headers, however large or slow they are. Used only by one
 * connection's stage.
 */
final class Http2Limits {
  /** Clients may not send larger frames, since this server does not advertise a higher limit. */
  private static final int MAX_FRAME_SIZE = 16_384; // RFC 9113 4.2

  /**
   * The maximum size of a header block, including its CONTINUATION frames (RFC 9113 6.10, 10.5).
   */
  private static final int MAX_HEADER_SIZE = 65_536;

  private static final int PREFACE_LENGTH = 24; // RFC 9113 3.4
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int CONTINUATION = 9;
  private static final int END_HEADERS = 4;

  private final long timeout;
  private final LongSupplier nanoTime;
  private final IntConsumer onReset;

  /** The frame header, which gives the frame's length and type (RFC 9113 4.1). */
  private final byte[] frameHeader = new byte[9];

  private int frameHeaderBytesRead;

  /** Bytes until the next frame begins. */
  private int bytesUntilNextFrame = PREFACE_LENGTH;

  /** The size so far of a header block that continues in the next frame. */
  private int headerBlockBytes;

  private long startNanos;

  /**
   * Creates the limits for a new connection.
   *
   * @param timeout how long a frame or a header block may take to arrive
   */
  Http2Limits(Duration timeout, IntConsumer onReset) {
    this(timeout, System::nanoTime, onReset);
  }

  Http2Limits(Duration timeout, LongSupplier nanoTime, IntConsumer onReset) {
    this.onReset = onReset;
    this.timeout = timeout.toNanos();
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /**
   * Passes bytes through if they are within the limits. Otherwise fails like a broken connection,
   * because after a protocol error the library would send GOAWAY and wait for the client to close.
   */
  ByteString check(ByteString bytes) {
    long now = nanoTime.getAsLong();
    if (!isBetweenFrames() && now - startNanos > timeout) {
      throw new StreamTcpException("a frame or a header takes too long");
    }
    int offset = 0;
    while (offset < bytes.size()) {
      if (isBetweenFrames()) {
        startNanos = now;
      }
      if (bytesUntilNextFrame > 0) {
        int skipped = Math.min(bytesUntilNextFrame, bytes.size() - offset);
        bytesUntilNextFrame -= skipped;
        offset += skipped;
      } else {
        frameHeader[frameHeaderBytesRead] = bytes.apply(offset);
        frameHeaderBytesRead++;
        offset++;
        if (frameHeaderBytesRead == frameHeader.length) {
          frameHeaderBytesRead = 0;
          checkFrameHeader();
        }
      }
    }
    return bytes;
  }

  private boolean isBetweenFrames() {
    return bytesUntilNextFrame == 0 && frameHeaderBytesRead == 0 && headerBlockBytes == 0;
  }

  private void checkFrameHeader() {
    bytesUntilNextFrame =
        (frameHeader[0] & 0xff) << 16 | (frameHeader[1] & 0xff) << 8 | (frameHeader[2] & 0xff);
    if (bytesUntilNextFrame > MAX_FRAME_SIZE) {
      throw new StreamTcpException("a frame of " + bytesUntilNextFrame + " bytes");
    }
    int type = frameHeader[3];
    if (type == RST_STREAM) {
      // The library does not tell a request's handler that its stream was reset.
      onReset.accept(ByteBuffer.wrap(frameHeader).getInt(5) & Integer.MAX_VALUE);
    }
    if (type == HEADERS || type == CONTINUATION) {
      // Frame headers count too, or a client could send any number of empty frames.
      headerBlockBytes += frameHeader.length + bytesUntilNextFrame;
      if (headerBlockBytes > MAX_HEADER_SIZE) {
        throw new StreamTcpException("a header of more than " + MAX_HEADER_SIZE + " bytes");
      }
      if ((frameHeader[4] & END_HEADERS) != 0) {
        headerBlockBytes = 0;
      }
    }
  }
}
