package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Refusal;

/** Handles EXPUNGE, UID EXPUNGE and CLOSE (RFC 3501 6.4.2, 6.4.3; RFC 4315 2.1). */
final class Expunging {
  private Expunging() {}

  static void begin(Turn turn, Mailboxes.Expunge which) {
    if (turn.selection().isReadOnly()) {
      turn.no(ResponseCode.READ_ONLY, "The mailbox was opened to be read only");
      return;
    }
    turn.ask(
        new Effect.Expunge(turn.selection().id(), which),
        (t, expunged) ->
            t.afterViewAt(
                expunged.modseq(),
                u ->
                    u.ok(
                        expunged.uids().isEmpty() ? ResponseCode.NONE : u.highestModseq(),
                        "EXPUNGE completed")));
  }

  /** As EXPUNGE, but nothing is told, and no mailbox is selected afterwards. */
  static void close(Turn turn) {
    if (turn.selection().isReadOnly()) {
      closed(turn);
      return;
    }
    turn.ask(
        new Effect.Expunge(turn.selection().id(), new Mailboxes.Expunge.AllDeleted()),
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

  private static void closed(Turn turn) {
    turn.unselect();
    turn.quietOk(ResponseCode.NONE, "CLOSE completed");
  }
}
