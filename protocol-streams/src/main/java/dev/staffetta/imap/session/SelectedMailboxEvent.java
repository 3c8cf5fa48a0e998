package dev.staffetta.imap.session;

import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Rights;
import dev.staffetta.model.UidSet;
import dev.staffetta.wire.SessionInput;
import java.util.Optional;

/**
 * An event from the session's selected mailbox. Unless the client is idling or has asked by NOTIFY,
 * it is only recorded and then reported at the end of the next command. Events from an earlier
 * subscription are ignored.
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
      } else {
        Notifier.push(turn);
      }
    }
  }

  /**
   * The user has these rights on the selected mailbox now. Without r the client is disconnected at
   * once, and is told nothing more of the mailbox.
   */
  record RightsChanged(long subscription, Rights rights) implements SelectedMailboxEvent {
    @Override
    public void on(ImapStepBuilder turn) {
      Optional<SelectedMailbox> before = turn.state().selection();
      if (!turn.updateSelection(subscription, selection -> selection.withRights(rights))) {
        return;
      }
      if (!rights.has(Rights.READ)) {
        turn.bye(ImapResponseCode.NOPERM, "Access to the selected mailbox was revoked");
      } else if (!before.orElseThrow().rights().equals(rights)) {
        announce(turn, before.get(), turn.selection());
      }
    }

    private static void announce(
        ImapStepBuilder turn, SelectedMailbox before, SelectedMailbox now) {
      String flags = MailboxUpdates.permanentFlags(now);
      if (!flags.equals(MailboxUpdates.permanentFlags(before))) {
        turn.send(flags);
      }
      if (now.isReadOnly() != before.isReadOnly()) {
        ImapResponseCode code =
            now.isReadOnly() ? ImapResponseCode.READ_ONLY : ImapResponseCode.READ_WRITE;
        turn.send("* OK " + code + "Your rights have changed");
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
