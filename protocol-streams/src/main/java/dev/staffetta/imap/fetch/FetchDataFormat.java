package dev.staffetta.imap.fetch;

import dev.staffetta.model.ContentId;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The format in which the bytes of a FETCH item are written (RFC 9051 9, msg-att-static). */
enum FetchDataFormat {
  /** As a literal. */
  TEXT("NIL") {
    @Override
    void write(ImapResponseWriter out, ByteString text) {
      out.literalHeader(text.size()).literalBytes(text.toArrayUnsafe());
    }

    @Override
    Source<ByteString, NotUsed> stream(
        SelectedContent shown, ContentStreamer streamed, ContentId content) {
      return streamed.literal(
          content, shown.stretch(), shown.transform().orElseThrow(), shown.partial());
    }
  },

  /** With the transfer encoding undone, so that there may be NUL among them. */
  BINARY("NIL") {
    @Override
    void write(ImapResponseWriter out, ByteString text) {
      out.binary(text.toArrayUnsafe());
    }

    @Override
    Source<ByteString, NotUsed> stream(
        SelectedContent shown, ContentStreamer streamed, ContentId content) {
      return streamed.binary(
          content, shown.stretch(), shown.transform().orElseThrow(), shown.partial());
    }
  },

  /** Only how many there are with the transfer encoding undone. */
  SIZE("0") {
    @Override
    void write(ImapResponseWriter out, ByteString text) {
      out.number(text.size());
    }

    @Override
    Source<ByteString, NotUsed> stream(
        SelectedContent shown, ContentStreamer streamed, ContentId content) {
      return streamed.size(content, shown.stretch(), shown.transform().orElseThrow());
    }
  },

  /** As a string of few bytes, quoted where it may be. */
  STRING("\"\"") {
    @Override
    void write(ImapResponseWriter out, ByteString text) {
      out.string(text.decodeString(StandardCharsets.ISO_8859_1));
    }

    @Override
    Source<ByteString, NotUsed> stream(
        SelectedContent shown, ContentStreamer streamed, ContentId content) {
      return streamed
          .octets(content, shown.stretch(), shown.transform().orElseThrow())
          .fold(ByteString.emptyByteString(), ByteString::concat)
          .map(
              text -> {
                ImapResponseWriter out = new ImapResponseWriter(text.size() + 16);
                write(out, text);
                return ByteString.fromArrayUnsafe(out.take());
              });
    }
  };

  private final String ofNothing;

  FetchDataFormat(String ofNothing) {
    this.ofNothing = ofNothing;
  }

  /** What stands where a message has no such bytes. */
  String absentValue() {
    return ofNothing;
  }

  /** Writes bytes that are there. */
  abstract void write(ImapResponseWriter out, ByteString text);

  /** The same of bytes that are transformed and too many to be held: read when it is pulled. */
  abstract Source<ByteString, NotUsed> stream(
      SelectedContent shown, ContentStreamer streamed, ContentId content);
}
