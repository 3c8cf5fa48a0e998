package dev.staffetta.imap.session;

import dev.staffetta.model.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of one APPEND that precede the one being received (RFC 3502). Their contents are
 * stored, but they are not yet in any mailbox.
 *
 * @param rows in their order; without UID and modseq
 * @param octets of all of them
 * @param text octets of the lines between them
 * @param since when the first came
 */
record MultiAppendBatch(List<Message> rows, long octets, int text, Instant since) {
  /** In one APPEND: all of their rows go to the mailbox in one message between nodes. */
  static final int MAX_MESSAGES = 5000;

  /** What may be said of them all, in octets: it is in that message too. */
  private static final int MAX_ARGUMENT_BYTES = 512 * 1024;

  /** Contents that nothing refers to are kept for an hour. */
  private static final Duration MAX_DURATION = Duration.ofMinutes(50);

  MultiAppendBatch {
    rows = List.copyOf(rows);
  }

  /** None so far. */
  static MultiAppendBatch none(Instant now) {
    return new MultiAppendBatch(List.of(), 0, 0, now);
  }

  /**
   * With one more.
   *
   * @param textBehind octets of the line between it and the next
   */
  MultiAppendBatch plus(Message row, int textBehind) {
    List<Message> more = new ArrayList<>(rows.size() + 1);
    more.addAll(rows);
    more.add(row);
    return new MultiAppendBatch(more, octets + row.size(), text + textBehind, since);
  }

  /** Whether so much more may be said of another message. */
  boolean hasRoomFor(int moreText) {
    return rows.size() + 2 <= MAX_MESSAGES && text + moreText <= MAX_ARGUMENT_BYTES;
  }

  /** Whether they came so slowly that the first may be gone. */
  boolean isExpired(Instant now) {
    return now.isAfter(since.plus(MAX_DURATION));
  }
}
