package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.UidSet;
import dev.staffetta.wire.SessionInput;

/**
 * An event from the session's selected mailbox. Unless the client is idling, it is only recorded
 * and then reported at the end of the next command. Events from an earlier subscription are
 * ignored.
 */
public sealed interface SelectedMailboxEvent extends SessionInput<ImapStepBuilder> {
  /** The number of the {@link ImapEffect.OpenSelectedMailbox} that this comes of. */
  long subscription();

  /**
   * The selected mailbox changed and stands so now.
   *
   * @param recentElsewhere UIDs of messages that came since then and are \Recent to another session
   */
  record ViewUpdated(long subscription, MailboxView view, UidSet recentElsewhere)
      implements SelectedMailboxEvent {
    @Override
    public void on(ImapStepBuilder turn) {
      turn.updateSelection(subscription, selection -> selection.withView(this));
      if (turn.state().isIdling()) {
        turn.sendUpdates();
      }
    }
  }

  /**
   * The selected mailbox is there no more. The client is disconnected (RFC 2180 3.3), once the
   * command under way has its reply.
   */
  record MailboxGone(long subscription) implements SelectedMailboxEvent {
    @Override
    public void on(ImapStepBuilder turn) {
      boolean isSelected = turn.updateSelection(subscription, SelectedMailbox::asGone);
      if (isSelected && (turn.state().underWay().isEmpty() || turn.state().isIdling())) {
        turn.bye(ImapResponseCode.NONE, "The selected mailbox was deleted");
      }
    }
  }
}
