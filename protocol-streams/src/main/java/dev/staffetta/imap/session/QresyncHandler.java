package dev.staffetta.imap.session;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.imap.fetch.FetchRenderer;
import dev.staffetta.imap.grammar.SelectParameters;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports to a client that has cached a mailbox what has changed since (RFC 7162 3.2.5, 3.2.6).
 *
 * <p>A mailbox does not record when its messages were expunged, so all UIDs that are absent are
 * reported: more than the client needs, but never less.
 */
final class QresyncHandler {
  private static final List<Attribute> FETCH_ITEMS =
      List.of(Attribute.UID, Attribute.FLAGS, Attribute.MODSEQ);
  private static final List<Attribute> UIDFETCH_ITEMS = List.of(Attribute.FLAGS, Attribute.MODSEQ);

  private QresyncHandler() {}

  /**
   * Sends the changes since the client's cached state after a SELECT; nothing if the UIDVALIDITY
   * differs.
   */
  static void begin(ImapStepBuilder step, SelectParameters.QresyncState cached) {
    SelectedMailbox selection = step.selection();
    MailboxView view = selection.current();
    if (!isOutdated(cached, view)) {
      return;
    }
    SequenceSet uids = cached.uids().orElse(SequenceSet.of(1, SequenceSet.STAR));
    sendVanished(step, uids);
    MessageTable messages = view.messages();
    UidSet changed =
        changedSince(messages, messages.existing(uids.uids(messages)), cached.modseq());
    boolean isUidOnly = step.state().isUidOnly();
    step.emit(
        new ImapReply.Lines(
            () ->
                messages.stream(changed)
                    .map(
                        message ->
                            FetchRenderer.response(
                                messages.sequenceNumber(message.uid()),
                                message,
                                isUidOnly ? UIDFETCH_ITEMS : FETCH_ITEMS,
                                selection.recent(),
                                isUidOnly))
                    .iterator()));
  }

  /** Whether the client has cached this mailbox, and it has changed since. */
  static boolean isOutdated(SelectParameters.QresyncState cached, MailboxView view) {
    return cached.uidValidity() == view.uidValidity() && cached.modseq() < view.highestModseq();
  }

  /** Sends VANISHED (EARLIER) for the UIDs in this set that no longer exist. */
  static void sendVanished(ImapStepBuilder step, SequenceSet uids) {
    SelectedMailbox selection = step.selection();
    UidSet vanished = vanished(selection.told(), selection.current().uidNext(), uids);
    if (!vanished.isEmpty()) {
      step.send("* VANISHED (EARLIER) " + vanished);
    }
  }

  /** Returns the UIDs in the set whose messages have a higher modseq. */
  static UidSet changedSince(MessageTable messages, UidSet uids, long modseq) {
    return UidSet.ofAscending(messages.uidsChangedSince(modseq).filter(uids::contains));
  }

  /** Returns the UIDs in the set that are below UIDNEXT and no longer in use. */
  static UidSet vanished(MessageTable messages, long uidNext, SequenceSet uids) {
    List<UidSet.Range> vanished = new ArrayList<>();
    for (UidSet.Range range : uids.resolve(uidNext - 1).ranges()) {
      long last = Math.min(range.last(), uidNext - 1);
      long next = range.first();
      for (int number = messages.countBelow(next) + 1;
          number <= messages.size() && messages.uid(number) <= last;
          number++) {
        long uid = messages.uid(number);
        if (next < uid) {
          vanished.add(new UidSet.Range(next, uid - 1));
        }
        next = uid + 1;
      }
      if (next <= last) {
        vanished.add(new UidSet.Range(next, last));
      }
    }
    return new UidSet(vanished);
  }
}
