package dev.staffetta.imap.session;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.acl.FlagRights;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.Rights;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.util.Optional;

/**
 * Handles COPY and MOVE and their UID forms (RFC 3501 6.4.7, RFC 6851, RFC 4315 3). The target
 * needs the i right, gets only the flags that its rights allow, and counts against its owner's
 * quota.
 */
final class CopyMoveHandler {
  private CopyMoveHandler() {}

  static void copy(ImapStepBuilder turn, ImapCommand.Copy command) {
    begin(turn, command.byUid(), command.messages(), command.mailbox(), false);
  }

  static void move(ImapStepBuilder turn, ImapCommand.Move command) {
    if (RightsCheck.mayChangeSelected(turn, RightsCheck.REMOVE_MESSAGES)) {
      begin(turn, command.byUid(), command.messages(), command.mailbox(), true);
    } else {
      RightsCheck.refuseChange(turn, RightsCheck.REMOVE_MESSAGES);
    }
  }

  private static void begin(
      ImapStepBuilder turn, boolean byUid, SequenceSet messages, String target, boolean isMove) {
    SequenceSetResolver.awaitForUpdate(
        turn,
        byUid,
        messages,
        t ->
            SequenceSetResolver.uids(t, byUid, messages)
                .ifPresent(
                    uids ->
                        t.ask(
                            ReadVisibleFolders.named(t.account(), target),
                            (u, folders) -> found(u, folders.find(target), uids, isMove))));
  }

  private static void found(
      ImapStepBuilder turn, Optional<FolderAccess> to, UidSet uids, boolean isMove) {
    if (to.isEmpty() || !to.get().rights().has(Rights.INSERT)) {
      RightsCheck.refuse(turn, to, Rights.INSERT, ImapResponseCode.TRYCREATE);
    } else if (uids.isEmpty()) {
      // By UID a set may name what is not there (RFC 3501 6.4.8).
      turn.ok("Completed, no messages matched");
    } else if (isMove && isWithinAccount(turn, to.get())) {
      transfer(turn, to.get(), uids, true);
    } else {
      transferIfRoom(turn, to.get(), uids, isMove);
    }
  }

  private static void transferIfRoom(
      ImapStepBuilder turn, FolderAccess to, UidSet uids, boolean isMove) {
    long octets = turn.selection().current().messages().stream(uids).mapToLong(Message::size).sum();
    turn.ask(
        new ImapEffect.CheckQuota(to.id().account(), octets),
        (t, hasRoom) -> {
          if (hasRoom) {
            transfer(t, to, uids, isMove);
          } else {
            QuotaHandler.rejectOverQuota(t);
          }
        });
  }

  private static void transfer(ImapStepBuilder turn, FolderAccess to, UidSet uids, boolean isMove) {
    Continuation<ImapStepBuilder, Mailboxes.Copied> then =
        (t, done) -> {
          Notifier.onOwnMessages(t, to.id(), done.target().stream().mapToLong(Long::longValue));
          if (isMove) {
            moved(t, to, done);
          } else {
            copied(t, to, done);
          }
        };
    MailboxId from = turn.selection().id();
    if (isWithinAccount(turn, to) && to.rights().has(FlagRights.ALL)) {
      turn.ask(
          isMove
              ? new ImapEffect.Move(from, uids, to.id())
              : new ImapEffect.Copy(from, uids, to.id()),
          then);
    } else {
      turn.ask(
          new SharedTransfer(turn.account(), turn.selection().current(), uids, to, isMove), then);
    }
  }

  private static boolean isWithinAccount(ImapStepBuilder turn, FolderAccess to) {
    return turn.selection().id().account().equals(to.id().account());
  }

  private static void copied(ImapStepBuilder turn, FolderAccess to, Mailboxes.Copied copied) {
    if (copied.source().isEmpty()) {
      allExpunged(turn);
    } else if (turn.selection().id().equals(to.id())) {
      turn.afterViewAt(copied.targetModseq(), t -> t.ok(copyUid(copied), "COPY completed"));
    } else {
      // RFC 4315 3: the UIDs would tell about a mailbox that the user may not read.
      turn.ok(to.isReadable() ? copyUid(copied) : ImapResponseCode.NONE, "COPY completed");
    }
  }

  /** The UIDs are told before the EXPUNGEs that say what happened to them (RFC 6851 4.3). */
  private static void moved(ImapStepBuilder turn, FolderAccess to, Mailboxes.Copied moved) {
    if (moved.source().isEmpty()) {
      allExpunged(turn);
      return;
    }
    if (to.isReadable()) {
      turn.send("* OK " + copyUid(moved) + "Moved UIDs");
    }
    boolean isWithin = turn.selection().id().equals(to.id());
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
