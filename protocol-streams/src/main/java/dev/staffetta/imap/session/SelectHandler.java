package dev.staffetta.imap.session;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.SelectParameters;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SystemFlags;
import java.util.Optional;

/** Handles SELECT and EXAMINE (RFC 3501 6.3.1, 6.3.2; RFC 9051 6.3.2, 6.3.3). */
final class SelectHandler {
  private SelectHandler() {}

  /** Whatever becomes of it, the mailbox that was selected is not any more (RFC 3501 6.3.1). */
  static void begin(ImapStepBuilder turn, ImapCommand.Select command) {
    boolean isKnown = command.parameters().known().isPresent();
    if (isKnown && !turn.state().hasEnabled(ImapExtension.QRESYNC)) {
      turn.bad("Enable QRESYNC first");
      return;
    }
    if (turn.state().selection().isPresent()) {
      // RFC 7162 3.2.11: what follows is of the other mailbox.
      turn.send("* OK [CLOSED] Previous mailbox closed");
    }
    turn.unselect();
    if (command.parameters().condstore()) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    turn.ask(new ImapEffect.ReadFolderTree(turn.account()), (t, tree) -> found(t, command, tree));
  }

  private static void found(ImapStepBuilder turn, ImapCommand.Select command, FolderTree tree) {
    Optional<MailboxId> mailbox = tree.mailbox(command.mailbox());
    if (mailbox.isEmpty()) {
      turn.no(ImapResponseCode.NONEXISTENT, "No such mailbox");
      return;
    }
    long subscription = turn.newNumber();
    turn.ask(
        new ImapEffect.OpenSelectedMailbox(mailbox.get(), command.access(), subscription),
        (t, open) -> {
          SelectedMailbox selection = SelectedMailbox.of(subscription, open, command.access());
          if (t.state().isRev2()) {
            t.send(ListHandler.line(t, tree, command.mailbox()));
            selection = selection.withoutRecent();
          }
          opened(t, selection, command.parameters().known());
        });
  }

  private static void opened(
      ImapStepBuilder turn,
      SelectedMailbox selection,
      Optional<SelectParameters.QresyncState> known) {
    MailboxView view = selection.current();
    MessageTable messages = view.messages();
    turn.select(selection);
    turn.send("* FLAGS " + ImapFormatter.flagList(view.keywords()));
    turn.send("* " + messages.size() + " EXISTS");
    if (!turn.state().isRev2()) {
      // RFC 9051 E: neither is told any more.
      turn.send("* " + selection.recent().count(messages) + " RECENT");
      int unseen = messages.firstWithout(SystemFlags.SEEN);
      if (unseen > 0 && !turn.state().isUidOnly()) {
        turn.send("* OK [UNSEEN " + unseen + "] First unseen message");
      }
    }
    turn.send("* OK [UIDVALIDITY " + view.uidValidity() + "] UIDs are valid");
    turn.send("* OK [UIDNEXT " + view.uidNext() + "] Predicted next UID");
    turn.send("* OK [HIGHESTMODSEQ " + view.highestModseq() + "] Highest modseq");
    turn.send("* OK [MAILBOXID (" + ImapObjectIds.of(view.id()) + ")] Mailbox ID");
    turn.send(MailboxUpdates.permanentFlags(selection));
    known.ifPresent(k -> QresyncHandler.begin(turn, k));
    if (selection.isReadOnly()) {
      turn.okWithoutUpdates(ImapResponseCode.READ_ONLY, "EXAMINE completed");
    } else {
      turn.okWithoutUpdates(ImapResponseCode.READ_WRITE, "SELECT completed");
    }
  }
}
