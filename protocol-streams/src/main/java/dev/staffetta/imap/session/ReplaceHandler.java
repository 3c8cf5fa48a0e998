package dev.staffetta.imap.session;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.grammar.AppendCommandPrefix.ReplacedMessage;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The parts of REPLACE and UID REPLACE that go beyond {@link AppendHandler} (RFC 8508 3). Within
 * one mailbox, append and expunge are atomic. Between two mailboxes the old message is removed only
 * after the new one is stored, so whatever fails in between, at least one of them exists.
 */
final class ReplaceHandler {
  private ReplaceHandler() {}

  /**
   * Goes on with the message that is to go, as the client knew it when it wrote the command.
   *
   * @param refuse ends the command, of which the new message is still to come
   */
  static void find(
      ImapStepBuilder turn,
      ReplacedMessage replaced,
      Continuation<ImapStepBuilder, Message> then,
      BiConsumer<ImapStepBuilder, Consumer<ImapStepBuilder>> refuse) {
    if (turn.state().selection().isEmpty()) {
      refuse.accept(turn, t -> t.bad("Select a mailbox first"));
      return;
    }
    if (!replaced.byUid() && turn.state().isUidOnly()) {
      refuse.accept(turn, UidOnlyCheck::reject);
      return;
    }
    SelectedMailbox selection = turn.selection();
    MessageTable told = selection.told();
    boolean isStar = replaced.number() == SequenceSet.STAR;
    if (!RightsCheck.mayChangeSelected(turn, RightsCheck.REMOVE_MESSAGES)) {
      refuse.accept(turn, t -> RightsCheck.refuseChange(t, RightsCheck.REMOVE_MESSAGES));
    } else if (replaced.byUid() && !isStar) {
      byUid(turn, replaced.number(), then, refuse);
    } else if (told.isEmpty() || (!isStar && replaced.number() > told.size())) {
      refuse.accept(turn, t -> t.bad("The mailbox has " + told.size() + " messages"));
    } else {
      long uid = told.uid(isStar ? told.size() : (int) replaced.number());
      existing(turn, uid, then, refuse);
    }
  }

  /** It may have come a moment ago, which the session has not heard yet. */
  private static void byUid(
      ImapStepBuilder turn,
      long uid,
      Continuation<ImapStepBuilder, Message> then,
      BiConsumer<ImapStepBuilder, Consumer<ImapStepBuilder>> refuse) {
    SelectedMailbox selection = turn.selection();
    if (selection.current().messages().find(uid).isPresent()) {
      existing(turn, uid, then, refuse);
      return;
    }
    turn.ask(
        new ImapEffect.HighestModseq(selection.id()),
        (t, modseq) ->
            t.ask(
                new ImapEffect.AwaitView(selection.subscription(), modseq),
                (u, stands) -> {
                  u.select(u.selection().withView(stands));
                  existing(u, uid, then, refuse);
                },
                (u, refusal) -> refuse.accept(u, v -> v.no(refusal))),
        (t, refusal) -> refuse.accept(t, u -> u.no(refusal)));
  }

  private static void existing(
      ImapStepBuilder turn,
      long uid,
      Continuation<ImapStepBuilder, Message> then,
      BiConsumer<ImapStepBuilder, Consumer<ImapStepBuilder>> refuse) {
    Optional<Message> message = turn.selection().current().messages().find(uid);
    if (message.isPresent()) {
      then.resume(turn, message.get());
    } else {
      refuse.accept(
          turn, t -> t.no(ImapResponseCode.NONEXISTENT, "The message to replace does not exist"));
    }
  }

  /** Whether the new message comes to where the old one is: then both happen at once. */
  static boolean isSameMailbox(ImapStepBuilder turn, MailboxId to) {
    return turn.selection().id().equals(to);
  }

  /**
   * The new message is there. Its UID is told before the other goes (RFC 8508 4.3).
   *
   * @param uid as APPENDUID, if the user may know it
   */
  static void onAppended(
      ImapStepBuilder turn,
      MailboxId to,
      Mailboxes.Appended appended,
      ImapResponseCode uid,
      Message old) {
    if (isSameMailbox(turn, to)) {
      replaced(turn, uid, appended.modseq());
      return;
    }
    turn.ask(
        new ImapEffect.Expunge(
            turn.selection().id(), new Mailboxes.Expunge.Exactly(UidSet.of(old.uid()))),
        (t, expunged) -> replaced(t, uid, expunged.modseq()),
        (t, refusal) -> {
          t.send("* OK " + uid + "Replacement message stored");
          t.no(ImapResponseCode.of(refusal), "The old message may not have been removed");
        });
  }

  private static void replaced(ImapStepBuilder turn, ImapResponseCode uid, long modseq) {
    turn.send("* OK " + uid + "Replacement message stored");
    turn.afterViewAt(modseq, t -> t.ok(t.highestModseq(), "REPLACE completed"));
  }
}
