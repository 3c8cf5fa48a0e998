package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.InitialState;
import dev.staffetta.mailbox.MailboxCommand.SessionPosition;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Computes the changes that a session has missed since it last saw a mailbox. */
final class MissedChanges {
  /** Of so many changed messages the whole view is hardly dearer. */
  private static final int FULL_VIEW_THRESHOLD = 100_000;

  private MissedChanges() {}

  /** How to tell a session that knows this much how a mailbox stands. */
  static InitialState initialState(MailboxView view, Optional<SessionPosition> known) {
    if (known.isEmpty()
        || known.get().uidValidity() != view.uidValidity()
        || known.get().modseq() > view.highestModseq()) {
      return new InitialState.FullView(view);
    }
    List<Message> changed = changedSince(view.messages(), known.get().modseq());
    return changed.size() > FULL_VIEW_THRESHOLD
        ? new InitialState.FullView(view)
        : new InitialState.Delta(
            new MailboxEvent.Missed(
                known.get().modseq(),
                known.get().uidNext(),
                view.highestModseq(),
                view.uidNext(),
                view.keywords(),
                MessageTable.of(changed),
                left(view.messages(), known.get())),
            view.messages().size());
  }

  private static List<Message> changedSince(MessageTable table, long modseq) {
    List<Message> changed = new ArrayList<>();
    for (MessageSegment segment : table.segments()) {
      if (segment.summary().highestModseq() <= modseq) {
        continue;
      }
      for (int i = 0; i < segment.size(); i++) {
        if (segment.modseq(i) > modseq) {
          changed.add(segment.get(i));
        }
      }
    }
    return changed;
  }

  /**
   * Which of the messages that the session knows are left. A message that went never comes back, so
   * as many as it knows are the same.
   */
  private static Optional<UidSet> left(MessageTable table, SessionPosition known) {
    int count = table.countBelow(known.uidNext());
    return count == known.count()
        ? Optional.empty()
        : Optional.of(
            UidSet.ofAscending(LongStream.rangeClosed(1, count).map(n -> table.uid((int) n))));
  }
}
