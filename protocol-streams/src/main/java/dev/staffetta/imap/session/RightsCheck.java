package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.Sharing;
import dev.staffetta.wire.PendingEffect.Continuation;
import dev.staffetta.wire.SessionEffect;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Checks the rights that a command needs (RFC 4314 4), and words its refusal. */
final class RightsCheck {
  /** What MOVE and REPLACE need on the selected mailbox (RFC 6851 4.2, RFC 8508 4.1). */
  static final Rights REMOVE_MESSAGES = Rights.DELETE_MESSAGES.plus(Rights.EXPUNGE);

  private RightsCheck() {}

  /** The mailbox of a name, if the user has these rights on it; otherwise the command has ended. */
  static Optional<FolderAccess> require(
      ImapStepBuilder turn, VisibleFolders folders, String name, Rights needed) {
    Optional<FolderAccess> found = folders.find(name).filter(f -> f.rights().has(needed));
    if (found.isEmpty()) {
      refuse(turn, folders.find(name), needed, ImapResponseCode.NONEXISTENT);
    }
    return found;
  }

  /**
   * Ends a command on a mailbox that is missing or lacks a right. One that the user may not see
   * gets the reply of one that does not exist (RFC 4314 6).
   *
   * @param missing the command's code for a mailbox that does not exist
   */
  static void refuse(
      ImapStepBuilder turn,
      Optional<FolderAccess> folder,
      Rights needed,
      ImapResponseCode missing) {
    if (folder.filter(FolderAccess::isVisible).isPresent()) {
      turn.no(denied(needed.minus(folder.get().rights())));
    } else {
      turn.no(missing, "No such mailbox");
    }
  }

  static Refusal denied(Rights lacking) {
    return new Refusal(
        Refusal.Code.NOPERM, "Permission denied: this needs the rights \"" + lacking + "\"");
  }

  /** Whether the selected mailbox may be changed with these rights. */
  static boolean mayChangeSelected(ImapStepBuilder turn, Rights needed) {
    return turn.selection().rights().has(needed) && !turn.selection().isReadOnly();
  }

  /** Ends a command for which {@link #mayChangeSelected} is false. */
  static void refuseChange(ImapStepBuilder turn, Rights needed) {
    Rights lacking = needed.minus(turn.selection().rights());
    if (lacking.isEmpty()) {
      turn.no(ImapResponseCode.READ_ONLY, "The mailbox is open read-only");
    } else {
      turn.no(denied(lacking));
    }
  }

  /**
   * Goes on with a command. If it concerns a selected mailbox of another account, the rights on
   * that are read again first.
   */
  static void refreshSelection(
      ImapStepBuilder turn, ImapCommand command, Consumer<ImapStepBuilder> then) {
    boolean usesSelection =
        (command instanceof ImapCommand.Selected && !(command instanceof ImapCommand.Unselect))
            || command instanceof ImapCommand.SearchMailboxes
            || command instanceof ImapCommand.Noop
            || command instanceof ImapCommand.Idle;
    if (usesSelection) {
      refreshSelection(turn, then, ImapStepBuilder::no);
    } else {
      then.accept(turn);
    }
  }

  /** Reads the rights on a shared selected mailbox again, and goes on unless r is lost. */
  static void refreshSelection(
      ImapStepBuilder turn,
      Consumer<ImapStepBuilder> then,
      Continuation<ImapStepBuilder, Refusal> unavailable) {
    if (!turn.isSharedSelected()) {
      then.accept(turn);
      return;
    }
    SelectedMailbox shared = turn.selection();
    turn.ask(
        new ReadRights(turn.account(), shared.id(), Rights.NONE),
        (t, rights) -> {
          new SelectedMailboxEvent.RightsChanged(shared.subscription(), rights).on(t);
          if (!t.state().isClosing()) {
            then.accept(t);
          }
        },
        unavailable);
  }

  /** Reads a user's rights on a mailbox; refused with NOPERM unless they include those needed. */
  record ReadRights(AccountId user, MailboxId mailbox, Rights needed)
      implements SessionEffect<ImapEnvironment, Rights> {
    @Override
    public CompletionStage<Rights> run(ImapEnvironment environment) {
      Sharing sharing = environment.sharing();
      return sharing
          .access(user, mailbox.account())
          .thenApply(
              access -> {
                Rights rights = access.rightsOn(mailbox);
                if (!rights.has(needed)) {
                  throw denied(needed.minus(rights));
                }
                return rights;
              });
    }
  }
}
