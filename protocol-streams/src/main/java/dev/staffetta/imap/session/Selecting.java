package dev.staffetta.imap.session;

import dev.staffetta.imap.ObjectIds;
import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.grammar.SelectParameters;
import dev.staffetta.imap.reply.ImapText;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.Flags;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxView;
import dev.staffetta.ports.MessageTable;
import java.util.Optional;

/** Handles SELECT and EXAMINE (RFC 3501 6.3.1, 6.3.2; RFC 9051 6.3.2, 6.3.3). */
final class Selecting {
  private Selecting() {}

  /** Whatever becomes of it, the mailbox that was selected is not any more (RFC 3501 6.3.1). */
  static void begin(Turn turn, Command.Select command) {
    boolean isKnown = command.parameters().known().isPresent();
    if (isKnown && !turn.state().hasEnabled(Extension.QRESYNC)) {
      turn.bad("Enable QRESYNC first");
      return;
    }
    if (turn.state().selection().isPresent()) {
      // RFC 7162 3.2.11: what follows is of the other mailbox.
      turn.say("* OK [CLOSED] The mailbox selected before is closed");
    }
    turn.unselect();
    if (command.parameters().condstore()) {
      turn.enable(Extension.CONDSTORE);
    }
    turn.ask(new Effect.ReadTree(turn.account()), (t, tree) -> found(t, command, tree));
  }

  private static void found(Turn turn, Command.Select command, FolderTree tree) {
    Optional<MailboxId> mailbox = tree.mailbox(command.mailbox());
    if (mailbox.isEmpty()) {
      turn.no(ResponseCode.NONEXISTENT, "No such mailbox");
      return;
    }
    long subscription = turn.newNumber();
    turn.ask(
        new Effect.Open(mailbox.get(), command.access(), subscription),
        (t, open) -> {
          Selection selection = Selection.of(subscription, open, command.access());
          if (t.state().isRev2()) {
            t.say(Listing.line(t, tree, command.mailbox()));
            selection = selection.withoutRecent();
          }
          opened(t, selection, command.parameters().known());
        });
  }

  private static void opened(
      Turn turn, Selection selection, Optional<SelectParameters.Known> known) {
    MailboxView view = selection.current();
    MessageTable messages = view.messages();
    turn.select(selection);
    turn.say("* FLAGS " + ImapText.flagList(view.keywords()));
    turn.say("* " + messages.size() + " EXISTS");
    if (!turn.state().isRev2()) {
      // RFC 9051 E: neither is told any more.
      turn.say("* " + selection.recent().count(messages) + " RECENT");
      int unseen = messages.firstWithout(Flags.SEEN);
      if (unseen > 0) {
        turn.say("* OK [UNSEEN " + unseen + "] The first message that was not seen");
      }
    }
    turn.say("* OK [UIDVALIDITY " + view.uidValidity() + "] UIDs are valid");
    turn.say("* OK [UIDNEXT " + view.uidNext() + "] The next message's UID at the least");
    turn.say("* OK [HIGHESTMODSEQ " + view.highestModseq() + "] Modseqs are kept");
    turn.say("* OK [MAILBOXID (" + ObjectIds.of(view.id()) + ")] Its name for ever");
    turn.say(Updates.permanentFlags(selection));
    known.ifPresent(k -> Resynchronizing.begin(turn, k));
    if (selection.isReadOnly()) {
      turn.quietOk(ResponseCode.READ_ONLY, "EXAMINE completed");
    } else {
      turn.quietOk(ResponseCode.READ_WRITE, "SELECT completed");
    }
  }
}
