package dev.staffetta.wire;

import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Compresses a connection in both directions (RFC 1951), from the point where the session enables
 * it.
 *
 * <p>Each outgoing chunk is compressed independently, by a compressor shared among the connections
 * of a thread: it takes a quarter of a megabyte, which an idle connection should not hold. Incoming
 * data may refer to anything received before, so each connection keeps about 40 kB for that. Used
 * by one thread at a time.
 */
final class DeflateCodec implements AutoCloseable {
  /** What is received is given out in pieces so large: few bytes may stand for very many. */
  private static final int CHUNK_IN_BYTES = 16 * 1024;

  /** Java wants room for more than the mark at the end of a piece. */
  private static final int FLUSH_MARKER_RESERVE = 64;

  private static final ThreadLocal<Deflater> DEFLATER =
      ThreadLocal.withInitial(() -> new Deflater(Deflater.BEST_SPEED, true));

  /** How a flush ends: an empty block that is not compressed (RFC 1951 3.2.4). */
  private static final byte[] FLUSH = {0, 0, (byte) 0xff, (byte) 0xff};

  private final Inflater inflater = new Inflater(true);

  /** What came last, of which the inflater has been given as much. */
  private byte[] received = {};

  private int given;

  /** How many octets of the end of a flush came last. */
  private int flushSeen;

  /** Compresses a piece so that the client can read all of it at once. */
  static ByteString compress(ByteString piece) {
    Deflater deflater = DEFLATER.get();
    deflater.setInput(piece.toArrayUnsafe());
    byte[] buffer = new byte[Math.min(piece.size(), CHUNK_IN_BYTES) + FLUSH_MARKER_RESERVE];
    ByteStringBuilder compressed = ByteString.createBuilder();
    int size;
    do {
      size = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
      compressed.append(ByteString.fromArray(buffer, 0, size));
    } while (size == buffer.length);
    deflater.reset();
    return compressed.result();
  }

  /** Takes what was received; all that came before must have been given out. */
  void offer(ByteString compressed) {
    received = compressed.toArrayUnsafe();
    given = 0;
  }

  /**
   * The next piece of what was received. What the client flushed is given out whole before anything
   * after it is looked at: that may be plain text already.
   *
   * @return empty: more bytes are needed
   * @throws DataFormatException for what is not compressed, or ends
   */
  ByteString next() throws DataFormatException {
    byte[] buffer = new byte[CHUNK_IN_BYTES];
    int size = inflater.inflate(buffer);
    while (size == 0 && !inflater.finished() && given < received.length) {
      int end = endOfFlush();
      inflater.setInput(received, given, end - given);
      given = end;
      size = inflater.inflate(buffer);
    }
    if (inflater.needsDictionary() || (size == 0 && inflater.finished())) {
      throw new DataFormatException("unexpected end of the compressed stream");
    }
    return ByteString.fromArray(buffer, 0, size);
  }

  /** Where the client's next flush ends, or what was received does. */
  private int endOfFlush() {
    for (int at = given; at < received.length; at++) {
      if (received[at] == FLUSH[flushSeen]) {
        flushSeen++;
      } else if (received[at] == 0) {
        flushSeen = flushSeen == 2 ? 2 : 1;
      } else {
        flushSeen = 0;
      }
      if (flushSeen == FLUSH.length) {
        flushSeen = 0;
        return at + 1;
      }
    }
    return received.length;
  }

  /** The client compresses no more: what it sent after its last flush, as it came. */
  ByteString end() {
    byte[] mark = new byte[CHUNK_IN_BYTES];
    try {
      while (inflater.inflate(mark) > 0) {
        // The last flush, whose mark says nothing.
      }
    } catch (DataFormatException e) {
      // Then it is no mark, and nothing that could be understood.
    }
    int from = inflater.finished() ? given - inflater.getRemaining() : given;
    close();
    return ByteString.fromArray(received, from, received.length - from);
  }

  /** Without what may be left of a flush's mark: octets with which no command begins. */
  static ByteString withoutMark(ByteString plain) {
    return plain.dropWhile(octet -> (byte) octet == 0 || (byte) octet == (byte) 0xff);
  }

  @Override
  public void close() {
    inflater.end();
  }
}
