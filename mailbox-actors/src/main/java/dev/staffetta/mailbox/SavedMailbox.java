package dev.staffetta.mailbox;

import dev.staffetta.journal.DetachedStateReader;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.Map;

/** A mailbox as it is stored in a backup. */
public final class SavedMailbox {
  private final ReplicaReader backupReader;
  private final MailboxState state;

  private SavedMailbox(ReplicaReader backupReader, MailboxState state) {
    this.backupReader = backupReader;
    this.state = state;
  }

  public static SavedMailbox read(ReplicaReader backupReader, MailboxId id) {
    return new SavedMailbox(
        backupReader,
        new DetachedStateReader(backupReader, new MailboxSerializer())
            .read(
                "Mailbox|" + id,
                MailboxState.class,
                MailboxState.absent(id),
                (state, event) -> ((MailboxChange) event).applyTo(state)));
  }

  /** The UIDVALIDITY; 0 if nothing was ever written to the mailbox. */
  public long uidValidity() {
    return state.visibleUidValidity();
  }

  public long uidNext() {
    return state.uidNext();
  }

  /**
   * The messages in UID order, except those that an unfinished move has already copied to its
   * target.
   */
  public MessageTable messages() {
    MessageTable messages =
        state.stage() == MailboxState.Stage.OPEN ? state.messages() : MessageTable.EMPTY;
    for (Map.Entry<ContentId, MailboxState.Move> move : state.moves().entrySet()) {
      MailboxId target = new MailboxId(state.id().account(), move.getValue().target());
      if (read(backupReader, target).state.transfers().find(move.getKey()).isPresent()) {
        messages = messages.without(move.getValue().uids());
      }
    }
    return messages;
  }
}
