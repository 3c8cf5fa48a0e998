package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.notify.NotifyRequest;
import java.util.List;
import java.util.stream.Stream;

/** Estimates the heap that a session's commands and state take. Used by one connection. */
public final class ImapSessionWeight {
  /** Two octets can become a search key or a field name, each with its objects. */
  private static final long PARSED_BYTES_PER_OCTET = 48;

  /** A literal is one string, which a search folds and makes a table for. */
  private static final long BYTES_PER_LITERAL_OCTET = 16;

  /** Of a response that lists flags: cached, written, and waiting for the client. */
  private static final long FLAG_LIST_COPIES = 5;

  /** A message that is longer than this arrives in several reads. */
  private static final long READ_BYTES = 64 * 1024;

  /** Of an upload's reads: in the socket's stage, in the framer, and on the way to the spool. */
  private static final long UPLOAD_BYTES = 4 * READ_BYTES;

  /** The keywords that were measured last. They rarely change, and then compare by identity. */
  private List<String> keywords = List.of();

  private long flagListBytes;

  /**
   * The parsed form of a frame. A message goes to the spool, and so takes nothing. Before the
   * login, no command is kept in its parsed form.
   */
  public static long ofFrame(ImapState state, ImapFrame frame) {
    long perLineOctet = state.isAuthenticated() ? PARSED_BYTES_PER_OCTET : 1;
    if (frame instanceof ImapFrame.Line line) {
      return perLineOctet * line.text().size();
    }
    if (frame instanceof ImapFrame.LineWithLiteral line) {
      return perLineOctet * line.text().size();
    }
    return frame instanceof ImapFrame.Chunk chunk && state.reading() instanceof ImapCommandAssembler
        ? (state.isAuthenticated() ? BYTES_PER_LITERAL_OCTET : 1) * chunk.bytes().size()
        : 0;
  }

  /** Whether a command has begun to arrive, and what has arrived is kept. */
  public static boolean isWithinCommand(ImapState state) {
    return !state.reading().equals(ImapInputHandler.COMMAND)
        && !(state.reading() instanceof RejectedCommandSkipper);
  }

  /**
   * The NOTIFY request in force, the buffers of a long upload, and room to report a message with
   * all of its mailbox's keywords.
   */
  public long ofState(ImapState state) {
    List<String> current =
        state.selection().map(open -> open.current().keywords()).orElse(List.of());
    if (!current.equals(keywords)) {
      flagListBytes = ofFlagList(current);
    }
    keywords = current;
    boolean isUploading =
        state.reading() instanceof AppendHandler append && append.toCome() > READ_BYTES;
    return flagListBytes
        + (isUploading ? UPLOAD_BYTES : 0)
        + state.notifications().map(NotifyState::requestBytes).orElse(0L);
  }

  static long ofFlagList(List<String> keywords) {
    return FLAG_LIST_COPIES * length(keywords.stream());
  }

  static long ofRequest(NotifyRequest request) {
    return PARSED_BYTES_PER_OCTET
        * (request.groups().size()
            + length(request.groups().stream().flatMap(group -> group.names().stream()))
            + length(request.selected().fetchItems().stream().map(Object::toString)));
  }

  private static long length(Stream<String> words) {
    return words.mapToLong(word -> word.length() + 1L).sum();
  }
}
