package dev.staffetta.imap.framing;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** A unit of input from an IMAP client. */
public sealed interface ImapFrame {
  /**
   * The rest of a line, which ends a command.
   *
   * @param text without its line end
   */
  record Line(ByteString text) implements ImapFrame {}

  /**
   * The rest of a line that ends by announcing a literal. No further frame comes until the session
   * sets an {@link ImapFramingMode} for the literal.
   *
   * @param text without its line end, the announcement included
   */
  record LineWithLiteral(ByteString text, Literal literal) implements ImapFrame {}

  /**
   * Announces that the next frames are these {@link Line}s, which have all arrived and look like
   * STATUS commands. A session may ignore it.
   */
  record StatusPipeline(List<ByteString> lines) implements ImapFrame {}

  /** A chunk of a literal. All but the last have the maximum chunk size. */
  record Chunk(ByteString bytes) implements ImapFrame {}

  /**
   * A line over the length limit, of which only the start is kept.
   *
   * @param start enough to find the tag
   * @param literal the literal announced at the line's end; as for {@link LineWithLiteral}, the
   *     framer then waits for a mode
   */
  record OverlongLine(ByteString start, Optional<Literal> literal) implements ImapFrame {}

  /**
   * The announcement of a literal, {@code {310}} or {@code {310+}}.
   *
   * @param size in bytes; capped at {@link Long#MAX_VALUE}
   * @param synchronizing whether the client waits for a continuation request before it sends the
   *     literal (RFC 3501 7.5); otherwise it follows at once (RFC 7888)
   */
  record Literal(long size, boolean synchronizing) {}
}
