package dev.staffetta.imap.reply;

import com.google.common.collect.AbstractIterator;
import dev.staffetta.imap.fetch.FetchRequest;
import dev.staffetta.imap.framing.ImapFramingMode;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Output that an IMAP session passes to its connection. */
public sealed interface ImapReply {
  /** Whole lines to send to the client. */
  record Text(ByteString bytes) implements ImapReply {
    /** Creates a reply of one line, appending CRLF. */
    public static Text line(String line) {
      return new Text(ByteString.fromString(line + "\r\n", StandardCharsets.ISO_8859_1));
    }
  }

  /** Many lines, generated lazily as the client consumes them. */
  record Lines(Iterable<ByteString> lines) implements ImapReply {
    private static final int BATCH_BYTES = 16 * 1024;

    /** Joins lines on demand into batches to be sent, none of them empty. */
    public static Iterable<ByteString> batches(Iterable<ByteString> lines) {
      return () ->
          new AbstractIterator<>() {
            private final Iterator<ByteString> rest = lines.iterator();

            @Override
            protected ByteString computeNext() {
              ByteStringBuilder batch = ByteString.createBuilder();
              while (batch.length() < BATCH_BYTES && rest.hasNext()) {
                batch.putBytes(rest.next().toArrayUnsafe());
              }
              return batch.isEmpty() ? endOfData() : batch.result();
            }
          };
    }
  }

  /**
   * Lines for which rows are loaded as the client consumes them. A failure closes the connection.
   */
  record LoadedLines(Source<ByteString, NotUsed> lines) implements ImapReply {}

  /**
   * The responses to a FETCH, generated as the client consumes them.
   *
   * @param ticket identifies the reply when the session waits for it to be consumed
   */
  record FetchResponses(long ticket, FetchRequest request) implements ImapReply {}

  /** Changes how the framer splits the following input. */
  record SetFramingMode(ImapFramingMode mode) implements ImapReply {}

  /** Starts TLS on the connection. */
  record StartTls() implements ImapReply {}

  /** Turns compression on or off from this point. */
  record Compress(boolean isOn) implements ImapReply {}

  /** Closes the connection. */
  record Close() implements ImapReply {}
}
