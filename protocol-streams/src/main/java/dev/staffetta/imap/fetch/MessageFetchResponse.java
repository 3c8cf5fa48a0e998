package dev.staffetta.imap.fetch;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.Message;
import dev.staffetta.ports.ContentStore.SmallRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The FETCH response for one message, built in two steps: first its small content ranges are
 * collected, to be read ahead with those of adjacent messages; then the whole response is written.
 * Large content is left to be streamed. Used once, by one thread at a time.
 */
final class MessageFetchResponse {
  /** A stretch up to this size is read ahead, as long as the whole line stays below the next. */
  static final int MAX_RANGE_READ_AHEAD_BYTES = 16 * 1024;

  static final int MAX_TOTAL_READ_AHEAD_BYTES = 64 * 1024;

  /**
   * An item of this message.
   *
   * @param shown of the content; empty if it shows none, or the message has no such part
   * @param isReadAhead whether that is read before the line is written
   */
  private record ResolvedItem(
      PreparedFetchItem requested, Optional<SelectedContent> shown, boolean isReadAhead) {}

  private final int sequenceNumber;
  private final Message message;
  private final Optional<MessageSummary> summary;
  private final Optional<ByteString> header;
  private final long thread;
  private final boolean isRev2;
  private final List<ResolvedItem> parts;
  private int readAhead;
  private boolean canBeDecoded = true;

  /**
   * @param summary empty if no item needs it
   * @param header of the message, if nothing else of its content is shown and this was read; then
   *     no item needs the summary
   * @param thread that the message is in; 0 if no item needs it, or nobody knows
   * @param isRev2 whether the client speaks IMAP4rev2
   */
  MessageFetchResponse(
      int sequenceNumber,
      Message message,
      Optional<MessageSummary> summary,
      Optional<ByteString> header,
      long thread,
      List<PreparedFetchItem> items,
      boolean isRev2) {
    this.sequenceNumber = sequenceNumber;
    this.message = message;
    this.summary = summary;
    this.header = header;
    this.thread = thread;
    this.isRev2 = isRev2;
    this.parts = new ArrayList<>(items.size());
    for (PreparedFetchItem item : items) {
      parts.add(part(item));
      canBeDecoded &=
          header.isPresent() || item.shown().map(shown -> shown.canBeDecoded(summary)).orElse(true);
    }
  }

  private ResolvedItem part(PreparedFetchItem item) {
    if (header.isPresent()) {
      return new ResolvedItem(
          item, item.shown().map(bytes -> bytes.selectInHeader(header.get().size())), false);
    }
    Optional<SelectedContent> shown = item.shown().flatMap(bytes -> bytes.select(message, summary));
    return new ResolvedItem(
        item, shown, shown.filter(s -> s.needsRead() && isSmall(s.stretch())).isPresent());
  }

  /** Whether a stretch is read ahead; it is counted then. */
  private boolean isSmall(SectionRange stretch) {
    if (stretch.length() > MAX_RANGE_READ_AHEAD_BYTES
        || readAhead + stretch.length() > MAX_TOTAL_READ_AHEAD_BYTES) {
      return false;
    }
    readAhead += (int) stretch.length();
    return true;
  }

  /** How many bytes are read ahead for it, or were read before. */
  int readAheadBytes() {
    return header.map(ByteString::size).orElse(readAhead);
  }

  /** Whether the transfer encodings of all parts that are to be decoded are known. */
  boolean canBeDecoded() {
    return canBeDecoded;
  }

  /** Adds what is to be read ahead. */
  void addReadAhead(List<SmallRange> stretches) {
    for (ResolvedItem part : parts) {
      if (part.isReadAhead) {
        SectionRange stretch = part.shown.orElseThrow().stretch();
        long from = stretch.offset();
        int length = (int) stretch.length();
        stretches.add(
            summary
                .map(known -> SmallRange.of(message.content(), known, from, length))
                .orElseGet(() -> new SmallRange(message.content(), from, length)));
      }
    }
  }

  /**
   * Writes {@code * n FETCH (...)}.
   *
   * @param read gives what was read ahead, in the order in which it was wanted; so much is taken
   *     from it as was wanted for this line
   * @return false, and nothing is written: some of it is not there, or not as long as it should be
   */
  boolean write(
      FetchResponseBuilder pieces,
      FetchAttributeWriter table,
      ContentStreamer streamed,
      Iterator<Optional<ByteString>> read) {
    List<ByteString> ahead = new ArrayList<>(1);
    boolean isThere = true;
    for (ResolvedItem part : parts) {
      if (part.isReadAhead) {
        ByteString bytes = read.next().orElse(ByteString.emptyByteString());
        isThere &= bytes.size() == part.shown.orElseThrow().stretch().length();
        ahead.add(bytes);
      }
    }
    if (!isThere) {
      return false;
    }
    Iterator<ByteString> next = ahead.iterator();
    table.writeStart(pieces.out(), sequenceNumber, message);
    for (ResolvedItem part : parts) {
      pieces.out().ascii(part.requested.label());
      if (part.requested.shown().isEmpty()) {
        attribute(pieces.out(), (Attribute) part.requested.item(), table);
      } else if (part.shown.isEmpty()) {
        pieces.out().ascii(part.requested.shown().get().form().absentValue());
      } else if (header.isPresent()) {
        SectionRange stretch = part.shown.get().stretch();
        int from = (int) stretch.offset();
        part.shown
            .get()
            .write(pieces.out(), header.get().slice(from, from + (int) stretch.length()));
      } else if (part.isReadAhead) {
        part.shown.get().write(pieces.out(), next.next());
      } else {
        part.shown.get().write(pieces, streamed, message.content());
      }
    }
    pieces.out().ascii(")\r\n");
    return true;
  }

  private void attribute(ImapResponseWriter out, Attribute item, FetchAttributeWriter table) {
    switch (item) {
      case ENVELOPE -> EnvelopeWriter.write(out, summary.orElseThrow().envelope());
      case BODY -> new BodyStructureWriter(out, false, isRev2).write(summary.orElseThrow().body());
      case BODYSTRUCTURE ->
          new BodyStructureWriter(out, true, isRev2).write(summary.orElseThrow().body());
      case THREADID -> out.ascii(thread == 0 ? "NIL" : "(" + ImapObjectIds.ofThread(thread) + ")");
      default -> table.write(out, item, message);
    }
  }
}
