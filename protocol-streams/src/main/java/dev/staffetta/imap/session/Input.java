package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.MailboxView;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.SessionInput;

/**
 * An event from the session's selected mailbox. Unless the client is idling, it is only recorded
 * and then reported at the end of the next command. Events from an earlier subscription are
 * ignored.
 */
public sealed interface Input extends SessionInput<Turn> {
  /** The number of the {@link Effect.Open} that this comes of. */
  long subscription();

  /**
   * The selected mailbox changed and stands so now.
   *
   * @param recentElsewhere UIDs of messages that came since then and are \Recent to another session
   */
  record Stands(long subscription, MailboxView view, UidSet recentElsewhere) implements Input {
    @Override
    public void on(Turn turn) {
      turn.follow(subscription, selection -> selection.stands(this));
      if (turn.state().isIdling()) {
        turn.tell();
      }
    }
  }

  /**
   * The selected mailbox is there no more. The client is disconnected (RFC 2180 3.3), once the
   * command under way has its reply.
   */
  record Gone(long subscription) implements Input {
    @Override
    public void on(Turn turn) {
      boolean isSelected = turn.follow(subscription, Selection::gone);
      if (isSelected && (turn.state().underWay().isEmpty() || turn.state().isIdling())) {
        turn.bye(ResponseCode.NONE, "The selected mailbox was deleted");
      }
    }
  }
}
