package dev.staffetta.imap.search;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.Message;
import java.util.Optional;

/**
 * A message that may match, and what is known about it so far. Changed only by the search, by one
 * thread at a time.
 */
final class SearchCandidate {
  private final int sequenceNumber;
  private final Message message;
  private final Optional<MessageSummary> summary;

  /** For each text that is looked for in the content: whether it was found. */
  private final boolean[] found;

  private boolean isHeaderRead;
  private boolean isAllRead;

  SearchCandidate(
      int sequenceNumber, Message message, Optional<MessageSummary> summary, int texts) {
    this.sequenceNumber = sequenceNumber;
    this.message = message;
    this.summary = summary;
    this.found = new boolean[texts];
  }

  int sequenceNumber() {
    return sequenceNumber;
  }

  Message message() {
    return message;
  }

  /** Empty while only the table has been looked at. */
  Optional<MessageSummary> summary() {
    return summary;
  }

  void markFound(ContentSearchString text) {
    found[text.index()] = true;
  }

  /** The message's header has been read to its end. */
  void markHeaderRead() {
    isHeaderRead = true;
  }

  /** There is nothing more to read. */
  void markFullyRead() {
    isHeaderRead = true;
    isAllRead = true;
  }

  /** Whether a text is in the content. */
  MatchOutcome match(ContentSearchString text) {
    if (found[text.index()]) {
      return MatchOutcome.YES;
    }
    boolean isRead = text.where() == ContentSearchString.Scope.FIELD ? isHeaderRead : isAllRead;
    return isRead ? MatchOutcome.NO : MatchOutcome.UNKNOWN;
  }
}
