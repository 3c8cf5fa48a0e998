package dev.staffetta.imap.fetch;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.Message;
import java.util.Optional;

/**
 * Selects the bytes of a message that a FETCH item returns. One selector serves all messages of a
 * request.
 */
interface FetchContentSelector {
  /** How they are written. */
  FetchDataFormat form();

  /** Whether the message's summary is needed to find them. */
  boolean needsSummary();

  /** Whether it is of the message's own header, so that nothing but that must be known. */
  default boolean needsOnlyHeader() {
    return false;
  }

  /** The same as {@link #select} where it {@link #needsOnlyHeader}, and that has so many bytes. */
  default SelectedContent selectInHeader(int size) {
    throw new IllegalStateException("this section is not a header section");
  }

  /** About how many bytes of a message of this size it shows, so that neighbours can be grouped. */
  default long estimateSize(long size) {
    return size;
  }

  /** Whether the transfer encoding of the part is one that can be undone, if it is to be. */
  boolean canBeDecoded(Optional<MessageSummary> summary);

  /**
   * Finds them; empty when the message has none such.
   *
   * @param summary there if it is needed
   */
  Optional<SelectedContent> select(Message message, Optional<MessageSummary> summary);
}
