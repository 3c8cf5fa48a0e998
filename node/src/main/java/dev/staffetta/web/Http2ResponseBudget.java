package dev.staffetta.web;

import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;

/**
 * Limits the memory of responses that HTTP/2 clients have not read. The library takes a small
 * response, or the end of a large one, whatever the client's window, so the routes cannot tell that
 * it is still in memory. Thread-safe.
 */
final class Http2ResponseBudget {
  /** A connection may hold this much however much the others hold. */
  private static final long GUARANTEED_BYTES = 1 << 20;

  private static final int FRAME_HEADER_BYTES = 9; // RFC 9113 4.1
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int END_STREAM = 1;

  private final long maxBytes;
  private final AtomicLong totalBytes = new AtomicLong();

  Http2ResponseBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** The share of one connection. */
  final class Connection {
    private final Map<Integer, Long> bytesByStream = new HashMap<>();
    private long bytes;
    private boolean isClosed;

    synchronized void onRequest(int stream) {
      if (!isClosed) {
        bytesByStream.put(stream, 0L);
      }
    }

    /** Fails like a broken connection if there is no room. The route counts all but one chunk. */
    synchronized void onResponse(int stream, HttpEntity body) {
      long size =
          Math.min(
              body.getContentLengthOption().orElse(Long.MAX_VALUE), ResponseChunker.CHUNK_SIZE);
      // A push stream stays open, and holds next to nothing.
      if (body.getContentType().mediaType().equals(MediaTypes.TEXT_EVENT_STREAM)
          || !bytesByStream.replace(stream, 0L, size)) {
        return;
      }
      bytes += size;
      MemoryBudget.node().charge(MemoryUse.HTTP, size);
      boolean isFull = totalBytes.addAndGet(size) > maxBytes || !MemoryBudget.node().hasRoomFor(0);
      if (isFull && bytes > GUARANTEED_BYTES) {
        throw new StreamTcpException("the client does not read its responses");
      }
    }

    /** Passes the server's output through, which the library emits in whole frames. */
    ByteString onSent(ByteString frames) {
      for (ByteString rest = frames; rest.size() >= FRAME_HEADER_BYTES; ) {
        ByteBuffer header = ByteBuffer.wrap(rest.take(FRAME_HEADER_BYTES).toArray());
        int type = header.get(3);
        boolean isLast = (type == DATA || type == HEADERS) && (header.get(4) & END_STREAM) != 0;
        if (isLast || type == RST_STREAM) {
          release(header.getInt(5));
        }
        rest = rest.drop(FRAME_HEADER_BYTES + (header.getInt(0) >>> 8));
      }
      return frames;
    }

    synchronized void release(int stream) {
      long size = Objects.requireNonNullElse(bytesByStream.remove(stream), 0L);
      bytes -= size;
      totalBytes.addAndGet(-size);
      MemoryBudget.node().charge(MemoryUse.HTTP, -size);
    }

    synchronized void close() {
      isClosed = true;
      List.copyOf(bytesByStream.keySet()).forEach(this::release);
    }
  }
}
