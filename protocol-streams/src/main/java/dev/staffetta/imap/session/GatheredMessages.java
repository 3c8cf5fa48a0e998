package dev.staffetta.imap.session;

import dev.staffetta.ports.Message;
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
record GatheredMessages(List<Message> rows, long octets, int text, Instant since) {
  /** In one APPEND: all of their rows go to the mailbox in one message between nodes. */
  static final int MOST = 5000;

  /** What may be said of them all, in octets: it is in that message too. */
  private static final int MOST_TEXT = 512 * 1024;

  /** Contents that nothing refers to are kept for an hour. */
  private static final Duration LONGEST = Duration.ofMinutes(50);

  GatheredMessages {
    rows = List.copyOf(rows);
  }

  /** None so far. */
  static GatheredMessages none(Instant now) {
    return new GatheredMessages(List.of(), 0, 0, now);
  }

  /**
   * With one more.
   *
   * @param textBehind octets of the line between it and the next
   */
  GatheredMessages plus(Message row, int textBehind) {
    List<Message> more = new ArrayList<>(rows.size() + 1);
    more.addAll(rows);
    more.add(row);
    return new GatheredMessages(more, octets + row.size(), text + textBehind, since);
  }

  /** Whether so much more may be said of another message. */
  boolean hasRoomFor(int moreText) {
    return rows.size() + 2 <= MOST && text + moreText <= MOST_TEXT;
  }

  /** Whether they came so slowly that the first may be gone. */
  boolean isLate(Instant now) {
    return now.isAfter(since.plus(LONGEST));
  }
}
