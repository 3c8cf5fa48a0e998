package dev.staffetta.imap.session;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.grammar.AppendStart.Replaced;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.Asked.Then;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The parts of REPLACE and UID REPLACE that go beyond {@link Appending} (RFC 8508 3). Within one
 * mailbox, append and expunge are atomic. Between two mailboxes the old message is removed only
 * after the new one is stored, so whatever fails in between, at least one of them exists.
 */
final class Replacing {
  private Replacing() {}

  /**
   * Goes on with the message that is to go, as the client knew it when it wrote the command.
   *
   * @param refuse ends the command, of which the new message is still to come
   */
  static void find(
      Turn turn,
      Replaced replaced,
      Then<Turn, Message> then,
      BiConsumer<Turn, Consumer<Turn>> refuse) {
    if (turn.state().selection().isEmpty()) {
      refuse.accept(turn, t -> t.bad("Select a mailbox first"));
      return;
    }
    Selection selection = turn.selection();
    MessageTable told = selection.told();
    boolean isStar = replaced.number() == SequenceSet.STAR;
    if (selection.isReadOnly()) {
      refuse.accept(
          turn, t -> t.no(ResponseCode.READ_ONLY, "The mailbox was opened to be read only"));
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
      Turn turn, long uid, Then<Turn, Message> then, BiConsumer<Turn, Consumer<Turn>> refuse) {
    Selection selection = turn.selection();
    if (selection.current().messages().find(uid).isPresent()) {
      existing(turn, uid, then, refuse);
      return;
    }
    turn.ask(
        new Effect.HighestModseq(selection.id()),
        (t, modseq) ->
            t.ask(
                new Effect.AwaitView(selection.subscription(), modseq),
                (u, stands) -> {
                  u.select(u.selection().stands(stands));
                  existing(u, uid, then, refuse);
                },
                (u, refusal) -> refuse.accept(u, v -> v.no(refusal))),
        (t, refusal) -> refuse.accept(t, u -> u.no(refusal)));
  }

  private static void existing(
      Turn turn, long uid, Then<Turn, Message> then, BiConsumer<Turn, Consumer<Turn>> refuse) {
    Optional<Message> message = turn.selection().current().messages().find(uid);
    if (message.isPresent()) {
      then.go(turn, message.get());
    } else {
      refuse.accept(
          turn, t -> t.no(ResponseCode.NONEXISTENT, "There is no such message to be replaced"));
    }
  }

  /** Whether the new message comes to where the old one is: then both happen at once. */
  static boolean isWithin(Turn turn, MailboxId to) {
    return turn.selection().id().equals(to);
  }

  /**
   * The new message is there. Its UID is told before the other goes (RFC 8508 4.3).
   *
   * @param uid as APPENDUID
   */
  static void appended(
      Turn turn, MailboxId to, Mailboxes.Appended appended, ResponseCode uid, Message old) {
    if (isWithin(turn, to)) {
      replaced(turn, uid, appended.modseq());
      return;
    }
    turn.ask(
        new Effect.Expunge(
            turn.selection().id(), new Mailboxes.Expunge.Exactly(UidSet.of(old.uid()))),
        (t, expunged) -> replaced(t, uid, expunged.modseq()),
        (t, refusal) -> {
          t.say("* OK " + uid + "The new message is there");
          t.no(ResponseCode.of(refusal), "The old message may still be there as well");
        });
  }

  private static void replaced(Turn turn, ResponseCode uid, long modseq) {
    turn.say("* OK " + uid + "The new message is there");
    turn.afterViewAt(modseq, t -> t.ok(t.highestModseq(), "REPLACE completed"));
  }
}
