package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.search.SearchMemory;
import dev.staffetta.imap.search.SearchRequest;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * A response line with any number of items, which is formatted as the client consumes it.
 *
 * @param release gives back the memory that is reserved for the items
 */
record LongResponse(
    String head, int itemCount, LongResponse.Items items, String tail, Runnable release) {
  /** A response of up to this many items is formatted at once, and so needs no reservation. */
  private static final int ITEMS_PER_CHUNK = 2048;

  /** Appends the items from one index up to another. */
  interface Items {
    void append(StringBuilder out, int from, int to);
  }

  /** Reserves the memory that a response keeps in use while it waits for the client. */
  static CompletionStage<Runnable> reserve(
      SearchMemory memory, SearchRequest request, int itemCount, long itemBytes) {
    return memory.hold(request.account(), itemCount <= ITEMS_PER_CHUNK ? 0 : itemBytes);
  }

  ImapReply toReply() {
    return itemCount <= ITEMS_PER_CHUNK
        ? new ImapReply.Text(chunk(0))
        : new ImapReply.Lines(
            () ->
                IntStream.iterate(0, from -> from < itemCount, from -> from + ITEMS_PER_CHUNK)
                    .mapToObj(this::chunk)
                    .iterator());
  }

  private ByteString chunk(int from) {
    int to = Math.min(itemCount, from + ITEMS_PER_CHUNK);
    StringBuilder text = new StringBuilder(from == 0 ? head : "");
    items.append(text, from, to);
    if (to == itemCount) {
      text.append(tail).append("\r\n");
      release.run();
    }
    return ByteString.fromString(text.toString(), StandardCharsets.ISO_8859_1);
  }
}
