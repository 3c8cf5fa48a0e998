package dev.staffetta.imap.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Accumulates responses as written bytes, interleaved with streams for content that is too large to
 * read ahead. Used by one thread at a time.
 */
final class FetchResponseBuilder {
  private final ImapResponseWriter out;
  private final List<ResponsePart> parts = new ArrayList<>();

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
  void stream(Supplier<Source<ByteString, NotUsed>> bytes) {
    add(new ResponsePart.Streamed(bytes));
  }

  void add(ResponsePart part) {
    if (out.size() > 0) {
      parts.add(new ResponsePart.Written(ByteString.fromArrayUnsafe(out.take())));
    }
    parts.add(part);
  }

  /** Streams the {@link #parts}. */
  Source<ByteString, NotUsed> source() {
    return ResponsePart.concat(parts());
  }

  /** Returns everything added, in order. The builder must not be used afterwards. */
  List<ResponsePart> parts() {
    if (out.size() > 0) {
      parts.add(new ResponsePart.Written(out.toByteString()));
    }
    return parts;
  }
}
