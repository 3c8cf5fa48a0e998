package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.reply.ImapText;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.MessageTable;

/**
 * Handles UIDBATCHES: returns UID ranges that each hold a given number of messages, newest first
 * (RFC 10022 3).
 */
final class Batching {
  /** What a server may refuse to go below; a client would ask for each message alone otherwise. */
  private static final long LEAST_SIZE = 500;

  private Batching() {}

  static void begin(Turn turn, Command.UidBatches command) {
    if (command.first() > command.last()) {
      turn.bad(ResponseCode.CLIENTBUG, "The batch with the lower number comes first");
    } else if (command.size() < LEAST_SIZE) {
      turn.no(ResponseCode.TOOFEW, "A batch has at least " + LEAST_SIZE + " messages");
    } else {
      turn.whenSure(
          t -> {
            t.tell();
            String tag = t.state().underWay().orElseThrow().tag();
            t.say(
                "* UIDBATCHES (TAG "
                    + ImapText.quoted(tag)
                    + ")"
                    + ranges(t.selection().told(), command));
            t.ok("UIDBATCHES completed");
          });
    }
  }

  /**
   * With a space before them; empty: there are no such batches. Together they cover all UIDs from
   * the newest message's down to 1, also those that no message has.
   */
  static String ranges(MessageTable messages, Command.UidBatches command) {
    StringBuilder ranges = new StringBuilder();
    long batches = (messages.size() + command.size() - 1) / command.size();
    for (long batch = command.first(); batch <= Math.min(command.last(), batches); batch++) {
      int newest = (int) (messages.size() - (batch - 1) * command.size());
      int older = (int) Math.max(0, newest - command.size());
      ranges
          .append(ranges.isEmpty() ? ' ' : ',')
          .append(uid(messages, newest))
          .append(':')
          .append(uid(messages, older) + 1);
    }
    return ranges.toString();
  }

  private static long uid(MessageTable messages, int sequenceNumber) {
    return sequenceNumber == 0 ? 0 : messages.uid(sequenceNumber);
  }
}
