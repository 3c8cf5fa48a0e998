package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.Mailboxes;

/** Handles EXPUNGE, UID EXPUNGE and CLOSE (RFC 3501 6.4.2, 6.4.3; RFC 4315 2.1). */
final class ExpungeHandler {
  private ExpungeHandler() {}

  static void begin(ImapStepBuilder turn, Mailboxes.Expunge which) {
    if (!RightsCheck.mayChangeSelected(turn, Rights.EXPUNGE)) {
      RightsCheck.refuseChange(turn, Rights.EXPUNGE);
      return;
    }
    turn.ask(
        new ImapEffect.Expunge(turn.selection().id(), which),
        (t, expunged) ->
            t.afterViewAt(
                expunged.modseq(),
                u ->
                    u.ok(
                        expunged.uids().isEmpty() ? ImapResponseCode.NONE : u.highestModseq(),
                        "EXPUNGE completed")));
  }

  /** As EXPUNGE, but nothing is told, and no mailbox is selected afterwards. */
  static void close(ImapStepBuilder turn) {
    if (!RightsCheck.mayChangeSelected(turn, Rights.EXPUNGE)) {
      closed(turn);
      return;
    }
    turn.ask(
        new ImapEffect.Expunge(turn.selection().id(), new Mailboxes.Expunge.AllDeleted()),
        (t, expunged) -> closed(t),
        (t, refusal) -> {
          if (refusal.code() == Refusal.Code.NONEXISTENT) {
            // Deleted meanwhile: as closed as can be.
            closed(t);
          } else {
            t.no(refusal);
          }
        });
  }

  private static void closed(ImapStepBuilder turn) {
    turn.unselect();
    turn.okWithoutUpdates(ImapResponseCode.NONE, "CLOSE completed");
  }
}
