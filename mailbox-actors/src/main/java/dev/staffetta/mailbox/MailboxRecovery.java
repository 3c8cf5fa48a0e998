package dev.staffetta.mailbox;

import dev.staffetta.model.Message;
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
}
