package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Partial;
import dev.staffetta.model.ContentId;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * The content that a FETCH item returns for one message: its location, the transformation applied
 * before it is sent, and its format.
 *
 * @param stretch of the content; what a partial leaves of it already, unless it is transformed
 * @param transform made anew for each reading; empty: it is shown as it is
 * @param partial counted in what the transform gives
 */
record SelectedContent(
    FetchDataFormat form,
    SectionRange stretch,
    Optional<Supplier<ByteTransform>> transform,
    Optional<Partial> partial) {
  /** Whether it cannot be written without reading the content. */
  boolean needsRead() {
    return stretch.length() > 0 && (transform.isPresent() || form != FetchDataFormat.SIZE);
  }

  /** Writes it from the bytes of its stretch. */
  void write(ImapResponseWriter out, ByteString bytes) {
    form.write(out, transform.map(made -> transformed(made.get(), bytes)).orElse(bytes));
  }

  private ByteString transformed(ByteTransform made, ByteString bytes) {
    ByteString all = made.offer(bytes).concat(made.finish());
    SectionRange shown = new SectionRange(0, all.size()).slice(partial);
    return all.slice((int) shown.offset(), (int) (shown.offset() + shown.length()));
  }

  /** Writes it without its bytes: what there is to read is read when it is pulled. */
  void write(FetchResponseBuilder pieces, ContentStreamer streamed, ContentId content) {
    if (!needsRead() && form == FetchDataFormat.SIZE) {
      pieces.out().number(stretch.length());
    } else if (!needsRead()) {
      form.write(pieces.out(), ByteString.emptyByteString());
    } else if (transform.isEmpty()) {
      pieces.out().literalHeader(stretch.length());
      pieces.stream(streamed.bytes(content, stretch));
    } else {
      pieces.stream(form.stream(this, streamed, content));
    }
  }
}
