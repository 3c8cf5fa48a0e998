package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.util.Optional;

/** Handles COPY and MOVE and their UID forms (RFC 3501 6.4.7, RFC 6851, RFC 4315 3). */
final class CopyMoveHandler {
  private CopyMoveHandler() {}

  static void copy(ImapStepBuilder turn, ImapCommand.Copy command) {
    SequenceSetResolver.awaitForUpdate(
        turn, command.byUid(), command.messages(), t -> copyNamed(t, command));
  }

  private static void copyNamed(ImapStepBuilder turn, ImapCommand.Copy command) {
    SequenceSetResolver.uids(turn, command.byUid(), command.messages())
        .ifPresent(
            uids -> toTarget(turn, command.mailbox(), uids, (t, to) -> copyIfRoom(t, uids, to)));
  }

  private static void copyIfRoom(ImapStepBuilder turn, UidSet uids, MailboxId to) {
    long octets = turn.selection().current().messages().stream(uids).mapToLong(Message::size).sum();
    turn.ask(
        new ImapEffect.CheckQuota(turn.account(), octets),
        (t, hasRoom) -> {
          if (hasRoom) {
            t.ask(
                new ImapEffect.Copy(t.selection().id(), uids, to),
                (u, copied) -> copied(u, to, copied));
          } else {
            QuotaHandler.rejectOverQuota(t);
          }
        });
  }

  static void move(ImapStepBuilder turn, ImapCommand.Move command) {
    if (turn.selection().isReadOnly()) {
      turn.no(ImapResponseCode.READ_ONLY, "The mailbox is open read-only");
      return;
    }
    SequenceSetResolver.awaitForUpdate(
        turn, command.byUid(), command.messages(), t -> moveNamed(t, command));
  }

  private static void moveNamed(ImapStepBuilder turn, ImapCommand.Move command) {
    SequenceSetResolver.uids(turn, command.byUid(), command.messages())
        .ifPresent(
            uids ->
                toTarget(
                    turn,
                    command.mailbox(),
                    uids,
                    (t, to) ->
                        t.ask(
                            new ImapEffect.Move(t.selection().id(), uids, to),
                            (u, moved) -> moved(u, to, moved))));
  }

  private static void toTarget(
      ImapStepBuilder turn,
      String name,
      UidSet uids,
      Continuation<ImapStepBuilder, MailboxId> then) {
    turn.ask(
        new ImapEffect.ReadFolderTree(turn.account()),
        (t, tree) -> found(t, tree.mailbox(name), uids, then));
  }

  private static void found(
      ImapStepBuilder turn,
      Optional<MailboxId> to,
      UidSet uids,
      Continuation<ImapStepBuilder, MailboxId> then) {
    if (to.isEmpty()) {
      turn.no(ImapResponseCode.TRYCREATE, "No such mailbox");
    } else if (uids.isEmpty()) {
      // By UID a set may name what is not there (RFC 3501 6.4.8).
      turn.ok("Completed, no messages matched");
    } else {
      then.resume(turn, to.get());
    }
  }

  private static void copied(ImapStepBuilder turn, MailboxId to, Mailboxes.Copied copied) {
    if (copied.source().isEmpty()) {
      allExpunged(turn);
    } else if (turn.selection().id().equals(to)) {
      turn.afterViewAt(copied.targetModseq(), t -> t.ok(copyUid(copied), "COPY completed"));
    } else {
      turn.ok(copyUid(copied), "COPY completed");
    }
  }

  /** The UIDs are told before the EXPUNGEs that say what happened to them (RFC 6851 4.3). */
  private static void moved(ImapStepBuilder turn, MailboxId to, Mailboxes.Copied moved) {
    if (moved.source().isEmpty()) {
      allExpunged(turn);
      return;
    }
    turn.send("* OK " + copyUid(moved) + "Moved UIDs");
    boolean isWithin = turn.selection().id().equals(to);
    long modseq =
        isWithin ? Math.max(moved.sourceModseq(), moved.targetModseq()) : moved.sourceModseq();
    turn.afterViewAt(
        modseq,
        t ->
            t.ok(
                t.state().hasEnabled(ImapExtension.QRESYNC)
                    ? t.highestModseq()
                    : ImapResponseCode.NONE,
                "MOVE completed"));
  }

  private static void allExpunged(ImapStepBuilder turn) {
    turn.no(ImapResponseCode.EXPUNGEISSUED, "The messages no longer exist");
  }

  private static ImapResponseCode copyUid(Mailboxes.Copied copied) {
    return new ImapResponseCode(
        "COPYUID "
            + copied.targetUidValidity()
            + " "
            + ImapFormatter.uidSet(copied.source())
            + " "
            + ImapFormatter.uidSet(copied.target()));
  }
}
