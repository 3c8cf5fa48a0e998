package dev.staffetta.mailbox;

import dev.staffetta.journal.DetachedStateReader;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.Map;

/** A mailbox as a backup has it. */
public final class SavedMailbox {
  private final ReplicaReader records;
  private final MailboxState state;

  private SavedMailbox(ReplicaReader records, MailboxState state) {
    this.records = records;
    this.state = state;
  }

  public static SavedMailbox read(ReplicaReader records, MailboxId id) {
    return new SavedMailbox(
        records,
        new DetachedStateReader(records, new MailboxSerializer())
            .read(
                "Mailbox|" + id,
                MailboxState.class,
                MailboxState.absent(id),
                (state, event) -> ((MailboxChange) event).applyTo(state)));
  }

  /** 0 if nothing was ever written to it. */
  public long uidValidity() {
    return state.visibleUidValidity();
  }

  public long uidNext() {
    return state.uidNext();
  }

  /** In UID order, without those that an unfinished move has put into its target already. */
  public MessageTable messages() {
    MessageTable messages =
        state.stage() == MailboxState.Stage.OPEN ? state.messages() : MessageTable.EMPTY;
    for (Map.Entry<ContentId, MailboxState.Move> move : state.moves().entrySet()) {
      MailboxId target = new MailboxId(state.id().account(), move.getValue().target());
      if (read(records, target).state.transfers().find(move.getKey()).isPresent()) {
        messages = messages.without(move.getValue().uids());
      }
    }
    return messages;
  }
}
