package dev.staffetta.imap.framing;

import dev.staffetta.wire.Framer;

/** How the next bytes from an IMAP client are split into frames. */
public sealed interface ImapFramingMode extends Framer.Mode {
  /**
   * Lines from here on, each no longer than this.
   *
   * @param maxLineInBytes without the line end
   */
  record Lines(int maxLineInBytes) implements ImapFramingMode {}

  /** A literal of this size as chunks, then lines again. */
  record Literal(long sizeInBytes) implements ImapFramingMode {}

  /** So many bytes are dropped without a frame, then lines again. */
  record Skip(long sizeInBytes) implements ImapFramingMode {}
}
