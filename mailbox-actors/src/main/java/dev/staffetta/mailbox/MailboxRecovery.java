package dev.staffetta.mailbox;

import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Applies the events after a snapshot, reading only the segments that they touch. Blocks. */
final class MailboxRecovery {
  private MailboxRecovery() {}

  /** Returns the same state as applying the events one by one. */
  static MailboxState recover(MailboxState snapshot, Iterator<Object> events) {
    MailboxState state = snapshot;
    List<Message> appended = new ArrayList<>();
    while (events.hasNext()) {
      MailboxChange change = (MailboxChange) events.next();
      if (change instanceof MailboxChange.Appended append) {
        appended.add(append.message());
      } else {
        state = change.applyTo(withAppended(state, appended));
        appended = new ArrayList<>();
      }
    }
    state = withAppended(state, appended);
    loadEssentials(state);
    return state;
  }

  /** Applies a run of appends at once, so that the last segment is copied only once. */
  private static MailboxState withAppended(MailboxState state, List<Message> messages) {
    if (messages.isEmpty()) {
      return state;
    }
    List<AppendDeduplicationIndex.Entry> entries = new ArrayList<>(messages.size());
    for (Message message : messages) {
      entries.add(new AppendDeduplicationIndex.Entry(message.content(), message.uid()));
    }
    return state
        .appended(messages, messages.get(messages.size() - 1).modseq())
        .withRecordedResults(state.placed().plusAll(entries), state.transfers());
  }

  /**
   * Loads what the entity reads without waiting for {@link MessageLoadGate}: the segment that
   * deliveries extend, the one in which the \Recent messages begin, and all of them if a move or a
   * deletion is to be resumed.
   */
  private static void loadEssentials(MailboxState state) {
    boolean isResuming = !state.moves().isEmpty() || state.stage() != MailboxState.Stage.OPEN;
    List<MessageSegment> segments = state.segments();
    for (int i = 0; i < segments.size(); i++) {
      MessageSegment segment = segments.get(i);
      if (isResuming || i == segments.size() - 1 || segment.isDividedAt(state.recentFrom())) {
        segment.loadNow();
      }
    }
  }
}
