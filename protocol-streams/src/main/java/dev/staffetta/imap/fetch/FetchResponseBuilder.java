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
  private final List<Source<ByteString, NotUsed>> segments = new ArrayList<>();

  /**
   * @param capacity the initial buffer size in bytes
   */
  FetchResponseBuilder(int capacity) {
    out = new ImapResponseWriter(capacity);
  }

  /** The writer for the next response bytes. */
  ImapResponseWriter out() {
    return out;
  }

  /** Appends bytes that are read on demand. */
  void stream(Source<ByteString, NotUsed> bytes) {
    flushWriter();
    segments.add(bytes);
  }

  /** Returns everything added, in order. The builder must not be used afterwards. */
  Source<ByteString, NotUsed> source() {
    if (out.size() > 0) {
      segments.add(Source.single(out.toByteString()));
    }
    return switch (segments.size()) {
      case 0 -> Source.empty();
      case 1 -> segments.get(0);
      default -> Source.from(segments).flatMapConcat(segment -> segment);
    };
  }

  private void flushWriter() {
    if (out.size() > 0) {
      segments.add(Source.single(ByteString.fromArrayUnsafe(out.take())));
    }
  }
}
