package dev.staffetta.imap.session;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.SelectParameters;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.Mailboxes;
import java.util.List;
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
    turn.ask(
        ReadVisibleFolders.named(turn.account(), command.mailbox()),
        (t, folders) ->
            RightsCheck.require(t, folders, command.mailbox(), Rights.READ)
                .ifPresent(folder -> open(t, command, folders, folder)));
  }

  private static void open(
      ImapStepBuilder turn,
      ImapCommand.Select command,
      VisibleFolders folders,
      FolderAccess folder) {
    Mailboxes.Access access =
        folder.rights().hasAny(SelectedMailbox.CHANGING_RIGHTS)
            ? command.access()
            : Mailboxes.Access.READ_ONLY;
    long subscription = turn.newNumber();
    turn.ask(
        new ImapEffect.OpenSelectedMailbox(folder.id(), access, subscription),
        (t, open) -> {
          SelectedMailbox selection =
              SelectedMailbox.of(subscription, open, command.access(), folder.rights());
          if (t.state().isRev2()) {
            t.send(listLine(t, folders.tree(), command.mailbox()));
            selection = selection.withoutRecent();
          }
          opened(t, selection, command.parameters().known());
        });
  }

  /**
   * A large mailbox may be open before its messages are loaded. They are loaded behind the reply,
   * unless that needs them; the next command is not read until then.
   */
  private static void opened(
      ImapStepBuilder turn,
      SelectedMailbox selection,
      Optional<SelectParameters.QresyncState> known) {
    MailboxView view = selection.current();
    turn.select(selection);
    if (view.messages().isLoaded()) {
      reply(turn, selection, known);
      return;
    }
    ImapEffect.LoadMessages load = new ImapEffect.LoadMessages(view.messages());
    ImapEffect.FollowMailbox follow =
        new ImapEffect.FollowMailbox(selection.subscription(), selection.open());
    if (known.filter(k -> QresyncHandler.isOutdated(k, view)).isPresent()
        || view.keywords().size() >= Keywords.MAX_IN_MAILBOX) {
      turn.ask(
          load,
          (t, loaded) -> {
            t.start(follow);
            reply(t, selection, known);
          },
          (t, refusal) -> {
            t.unselect();
            t.no(refusal);
          });
    } else {
      reply(turn, selection, known);
      // The load would compete with the reply for the processors.
      turn.ask(new ImapEffect.AwaitSent(), (t, sent) -> loadAfterReply(t, load, follow));
    }
  }

  private static void loadAfterReply(
      ImapStepBuilder turn, ImapEffect.LoadMessages load, ImapEffect.FollowMailbox follow) {
    turn.ask(
        load,
        (t, loaded) -> t.start(follow),
        (t, refusal) ->
            t.bye(ImapResponseCode.UNAVAILABLE, "The selected mailbox could not be loaded"));
  }

  /** A mailbox can be selected without the l right, and is not in the tree then. */
  private static String listLine(ImapStepBuilder turn, FolderTree tree, String name) {
    return tree.mailbox(name).isPresent()
        ? ListHandler.line(turn, tree, name)
        : "* LIST " + ListHandler.attributes(List.of()) + turn.formatMailboxName(name);
  }

  private static void reply(
      ImapStepBuilder turn,
      SelectedMailbox selection,
      Optional<SelectParameters.QresyncState> known) {
    MailboxView view = selection.current();
    MessageTable messages = view.messages();
    if (turn.isSharedSelected()) {
      FolderAccess folder = new FolderAccess(view.id(), selection.rights());
      turn.start(new ImapEffect.WatchRights(turn.account(), folder, selection.subscription()));
    }
    turn.send("* FLAGS " + ImapFormatter.flagList(view.keywords()));
    turn.send("* " + messages.size() + " EXISTS");
    if (!turn.state().isRev2()) {
      // RFC 9051 E: neither is told any more.
      turn.send("* " + selection.recent().count(messages) + " RECENT");
      int unseen = messages.firstUnseen();
      if (unseen > 0 && !turn.state().isUidOnly()) {
        turn.send("* OK [UNSEEN " + unseen + "] First unseen message");
      }
    }
    turn.send("* OK [UIDVALIDITY " + view.uidValidity() + "] UIDs are valid");
    turn.send("* OK [UIDNEXT " + view.uidNext() + "] Predicted next UID");
    turn.send("* OK [HIGHESTMODSEQ " + view.highestModseq() + "] Highest modseq");
    turn.send("* OK [MAILBOXID (" + ImapObjectIds.of(view.id(), turn.account()) + ")] Mailbox ID");
    turn.send(MailboxUpdates.permanentFlags(selection));
    known.ifPresent(k -> QresyncHandler.begin(turn, k));
    turn.okWithoutUpdates(
        selection.isReadOnly() ? ImapResponseCode.READ_ONLY : ImapResponseCode.READ_WRITE,
        selection.access() == Mailboxes.Access.READ_ONLY
            ? "EXAMINE completed"
            : "SELECT completed");
  }
}
