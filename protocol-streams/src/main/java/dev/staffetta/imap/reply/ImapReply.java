package dev.staffetta.imap.reply;

import dev.staffetta.imap.fetch.FetchRequest;
import dev.staffetta.imap.framing.ImapFramingMode;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/** Output that an IMAP session passes to its connection. */
public sealed interface ImapReply {
  /** Bytes for the client: whole lines. */
  record Text(ByteString bytes) implements ImapReply {
    /** A line, without its line end. */
    public static Text line(String line) {
      return new Text(ByteString.fromString(line + "\r\n", StandardCharsets.ISO_8859_1));
    }
  }

  /** Many lines, made when the client takes them. */
  record Lines(Iterable<ByteString> lines) implements ImapReply {}

  /**
   * The responses to a FETCH, made as the client takes them.
   *
   * @param ticket by which the session learns that they were taken
   */
  record FetchResponses(long ticket, FetchRequest request) implements ImapReply {}

  /** For the framer. */
  record SetFramingMode(ImapFramingMode mode) implements ImapReply {}

  /** From here on TLS. */
  record StartTls() implements ImapReply {}

  /** From here on compressed, or no more. */
  record Compress(boolean isOn) implements ImapReply {}

  /** The end. */
  record Close() implements ImapReply {}
}
