package dev.staffetta.imap.fetch;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageCursor;
import dev.staffetta.model.MessageRow;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.EmailIndex;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Produces the untagged FETCH responses (RFC 9051 7.5.2) of a command as fast as the client
 * consumes them. Summaries and contents are read only when needed, and large content is never held
 * in memory in full.
 */
public final class FetchRenderer {
  /** Responses that need no content go out in chunks of about this size, in bytes. */
  private static final int CHUNK = 32 * 1024;

  private final ContentStore contents;
  private final EmailIndex mails;

  /**
   * A renderer.
   *
   * @param contents where messages are read
   * @param mails who knows their threads
   */
  public FetchRenderer(ContentStore contents, EmailIndex mails) {
    this.contents = contents;
    this.mails = mails;
  }

  /**
   * The responses, whole lines, in order. Fails only when a large content cannot be read to its end
   * after its first bytes were sent: then nothing but closing the connection is left.
   *
   * @param missing told the sequence number of each message that gets no response, because its
   *     content is gone (expunged by another session long ago, RFC 2180 4.1.2) or cannot be read
   *     now; called before the stream completes, from any thread, never at the same time
   * @param undecodable the same for each that gets none because nobody knows the transfer encoding
   *     of a part that is to be decoded (RFC 9051 7.1, UNKNOWN-CTE)
   */
  public Source<ByteString, NotUsed> responses(
      FetchRequest request, IntConsumer missing, IntConsumer undecodable) {
    if (FlagResponses.canAnswer(request)) {
      return Source.fromIterator(() -> new FlagResponses(request));
    }
    if (request.items().stream().allMatch(FetchItem::isFromTable)) {
      return Source.fromIterator(() -> new TableResponses(request));
    }
    Function<List<Integer>, Source<ByteString, NotUsed>> uncached =
        numbers ->
            new ContentFetchResponder(
                    contents, mails, request.withSequenceNumbers(numbers), missing, undecodable)
                .source();
    return CachedFetchResponder.responses(contents, request, uncached)
        .orElseGet(() -> uncached.apply(request.sequenceNumbers()));
  }

  /**
   * One response of items from the table, at once: what an unsolicited FETCH (RFC 9051 7.5.2)
   * tells.
   *
   * @param items of the table only; none of {@link FetchItem.Attribute#ENVELOPE} and the like
   */
  public static ByteString response(
      int sequenceNumber,
      Message message,
      List<FetchItem.Attribute> items,
      RecentMessages recent,
      boolean isUidOnly) {
    ImapResponseWriter out = new ImapResponseWriter(128);
    writeTableResponse(
        out,
        sequenceNumber,
        message,
        PreparedFetchItem.of(items),
        new FetchAttributeWriter(recent, isUidOnly));
    return ByteString.fromArrayUnsafe(out.take());
  }

  private static void writeTableResponse(
      ImapResponseWriter out,
      int sequenceNumber,
      MessageRow message,
      List<PreparedFetchItem> items,
      FetchAttributeWriter table) {
    table.writeStart(out, sequenceNumber, message);
    for (int i = 0; i < items.size(); i++) {
      PreparedFetchItem item = items.get(i);
      out.ascii(item.label());
      table.write(out, (FetchItem.Attribute) item.item(), message);
    }
    out.ascii(")\r\n");
  }

  /** Chunks of responses that need nothing but the table. */
  private static final class TableResponses implements Iterator<ByteString> {
    private final FetchRequest request;
    private final List<PreparedFetchItem> items;
    private final FetchAttributeWriter table;
    private final MessageCursor message;
    private final ImapResponseWriter out = new ImapResponseWriter(CHUNK + 1024);
    private int next;

    TableResponses(FetchRequest request) {
      this.request = request;
      this.items = PreparedFetchItem.of(request.items());
      this.table = new FetchAttributeWriter(request.recent(), request.isUidOnly());
      this.message = new MessageCursor(request.table());
    }

    @Override
    public boolean hasNext() {
      return next < request.sequenceNumbers().size();
    }

    @Override
    public ByteString next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      while (hasNext() && out.size() < CHUNK) {
        int number = request.sequenceNumbers().get(next++);
        message.moveTo(number);
        writeTableResponse(out, number, message, items, table);
      }
      return ByteString.fromArrayUnsafe(out.take());
    }
  }
}
