package dev.staffetta.imap.session;

import dev.staffetta.imap.fetch.FetchItem;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.imap.fetch.FetchRequest;
import dev.staffetta.imap.grammar.ChangedSinceModifier;
import dev.staffetta.imap.grammar.FetchModifiers;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.PartialRange;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Rights;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Handles FETCH and UID FETCH (RFC 3501 6.4.5). */
final class FetchHandler {
  private FetchHandler() {}

  static void begin(ImapStepBuilder turn, ImapCommand.Fetch command) {
    boolean asksVanished = command.modifiers().changedSince().filter(c -> c.vanished()).isPresent();
    if (asksVanished && !turn.state().hasEnabled(ImapExtension.QRESYNC)) {
      turn.bad("Enable QRESYNC first");
      return;
    }
    boolean asksModseq =
        command.items().contains(Attribute.MODSEQ)
            || command.modifiers().changedSince().isPresent();
    if (asksModseq) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    boolean asksWhatMayChange =
        asksModseq
            || command.items().contains(Attribute.FLAGS)
            || command.items().stream().anyMatch(FetchItem::setsSeen);
    if (asksWhatMayChange) {
      turn.whenUpToDate(
          t -> {
            t.sendUpdatesWithoutExpunges();
            named(t, command);
          });
    } else {
      SequenceSetResolver.awaitForRead(
          turn, command.byUid(), command.messages(), t -> named(t, command));
    }
  }

  private static void named(ImapStepBuilder turn, ImapCommand.Fetch command) {
    SequenceSetResolver.uids(turn, command.byUid(), command.messages())
        .ifPresent(uids -> begin(turn, command, limited(turn, command, uids)));
  }

  /** Only those that the modifiers leave; what is gone is told before (RFC 7162 3.2.6). */
  private static UidSet limited(ImapStepBuilder turn, ImapCommand.Fetch command, UidSet uids) {
    FetchModifiers modifiers = command.modifiers();
    UidSet part = modifiers.partial().map(p -> part(turn.selection().told(), uids, p)).orElse(uids);
    if (modifiers.changedSince().isEmpty()) {
      return part;
    }
    ChangedSinceModifier since = modifiers.changedSince().get();
    if (since.vanished()) {
      QresyncHandler.sendVanished(turn, command.messages());
    }
    return QresyncHandler.changedSince(turn.selection().current().messages(), part, since.modseq());
  }

  private static UidSet part(MessageTable told, UidSet uids, PartialRange partial) {
    List<Integer> numbers = SequenceNumberList.of(uids, told);
    return UidSet.ofAscending(
        numbers.subList(partial.from(numbers.size()), partial.to(numbers.size())).stream()
            .mapToLong(told::uid));
  }

  private static void begin(ImapStepBuilder turn, ImapCommand.Fetch command, UidSet uids) {
    SelectedMailbox selection = turn.selection();
    boolean setsSeen =
        RightsCheck.mayChangeSelected(turn, Rights.SEEN)
            && command.items().stream().anyMatch(FetchItem::setsSeen);
    UidSet unseen = setsSeen ? unseen(selection, uids) : UidSet.EMPTY;
    if (unseen.isEmpty()) {
      fetch(turn, uids, items(turn, command, false));
    } else {
      turn.ask(
          new ImapEffect.Store(
              selection.id(),
              unseen,
              StoreMode.ADD,
              Set.of(SystemFlags.SYSTEM_NAMES.get(0)),
              Optional.empty()),
          (t, stored) ->
              t.afterViewAt(stored.modseq(), u -> fetch(u, uids, items(u, command, true))));
    }
  }

  private static UidSet unseen(SelectedMailbox selection, UidSet uids) {
    return UidSet.ofAscending(
        selection.current().messages().stream(uids)
            .filter(message -> (message.flags() & SystemFlags.SEEN) == 0)
            .mapToLong(Message::uid));
  }

  /**
   * The items in the order of the answer.
   *
   * @param flagsChange the fetch changes them, so the answer has them (RFC 3501 6.4.5, BODY)
   */
  private static List<FetchItem> items(
      ImapStepBuilder turn, ImapCommand.Fetch command, boolean flagsChange) {
    List<FetchItem> items = new ArrayList<>(command.items());
    if (flagsChange && !items.contains(Attribute.FLAGS)) {
      items.add(0, Attribute.FLAGS);
    }
    if (command.byUid() && !turn.state().isUidOnly() && !items.contains(Attribute.UID)) {
      items.add(0, Attribute.UID);
    }
    boolean tellsModseq =
        command.modifiers().changedSince().isPresent()
            || (flagsChange && turn.state().hasEnabled(ImapExtension.CONDSTORE))
            || (command.byUid() && turn.state().hasEnabled(ImapExtension.QRESYNC));
    if (tellsModseq && !items.contains(Attribute.MODSEQ)) {
      items.add(Attribute.MODSEQ);
    }
    return items;
  }

  private static void fetch(ImapStepBuilder turn, UidSet uids, List<FetchItem> items) {
    if (uids.isEmpty()) {
      turn.ok("FETCH completed");
      return;
    }
    if (items.contains(Attribute.FLAGS)) {
      // The answer tells the flags as they are now, so they are not news afterwards.
      MailboxUpdates.keywords(turn.selection())
          .forEach(line -> turn.emit(new ImapReply.Text(line)));
      turn.select(turn.selection().withReportedFlags(uids));
    }
    SelectedMailbox selection = turn.selection();
    MessageTable table = selection.told();
    long ticket = turn.newNumber();
    turn.emit(
        new ImapReply.FetchResponses(
            ticket,
            new FetchRequest(
                selection.id().account(),
                table,
                SequenceNumberList.of(uids, table),
                items,
                selection.recent(),
                turn.state().isRev2(),
                turn.state().isUidOnly())));
    turn.ask(new ImapEffect.AwaitConsumed(ticket), (t, taken) -> taken(t, table, taken));
  }

  private static void taken(
      ImapStepBuilder turn, MessageTable table, ImapEffect.FetchOutcome taken) {
    MessageTable now = turn.selection().current().messages();
    if (taken.isComplete()) {
      turn.ok("FETCH completed");
    } else if (taken.isUndecodable()) {
      turn.no(ImapResponseCode.UNKNOWN_CTE, "A body part has an unknown transfer encoding");
    } else if (!taken.isBroken()
        && taken.missing().stream().allMatch(n -> now.sequenceNumber(table.uid(n)) == 0)) {
      // RFC 2180 4.1.2, RFC 5530 3.
      turn.no(ImapResponseCode.EXPUNGEISSUED, "Some of the messages no longer exist");
    } else {
      turn.no(ImapResponseCode.UNAVAILABLE, "Some messages are temporarily unavailable");
    }
  }
}
