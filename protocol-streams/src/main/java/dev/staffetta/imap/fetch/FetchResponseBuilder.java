package dev.staffetta.imap.fetch;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Accumulates responses as written bytes, interleaved with streams for content that is too large to
 * read ahead. Used by one thread at a time.
 */
final class FetchResponseBuilder {
  private final ImapResponseWriter out;
  private final List<Source<ByteString, NotUsed>> pieces = new ArrayList<>();

  /**
   * @param capacity for what is written, in bytes, to start with
   */
  FetchResponseBuilder(int capacity) {
    out = new ImapResponseWriter(capacity);
  }

  /** Where to write what comes next. */
  ImapResponseWriter out() {
    return out;
  }

  /** Bytes that come next, read as they are pulled. */
  void stream(Source<ByteString, NotUsed> bytes) {
    endWritten();
    pieces.add(bytes);
  }

  /** All of them, in their order. Nothing can be added any more. */
  Source<ByteString, NotUsed> source() {
    if (out.size() > 0) {
      pieces.add(Source.single(out.toByteString()));
    }
    return switch (pieces.size()) {
      case 0 -> Source.empty();
      case 1 -> pieces.get(0);
      default -> Source.from(pieces).flatMapConcat(piece -> piece);
    };
  }

  private void endWritten() {
    if (out.size() > 0) {
      pieces.add(Source.single(ByteString.fromArrayUnsafe(out.take())));
    }
  }
}
