package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MessageTable;

/**
 * Handles UIDBATCHES: returns UID ranges that each hold a given number of messages, newest first
 * (RFC 10022 3).
 */
final class UidBatchesHandler {
  /** What a server may refuse to go below; a client would ask for each message alone otherwise. */
  private static final long MIN_SIZE = 500;

  private UidBatchesHandler() {}

  static void begin(ImapStepBuilder turn, ImapCommand.UidBatches command) {
    if (command.first() > command.last()) {
      turn.bad(ImapResponseCode.CLIENTBUG, "The batch range must be in ascending order");
    } else if (command.size() < MIN_SIZE) {
      turn.no(ImapResponseCode.TOOFEW, "The batch size must be at least " + MIN_SIZE + " messages");
    } else {
      turn.whenUpToDate(
          t -> {
            t.sendUpdates();
            String tag = t.state().underWay().orElseThrow().tag();
            t.send(
                "* UIDBATCHES (TAG "
                    + ImapFormatter.quoted(tag)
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
  static String ranges(MessageTable messages, ImapCommand.UidBatches command) {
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
