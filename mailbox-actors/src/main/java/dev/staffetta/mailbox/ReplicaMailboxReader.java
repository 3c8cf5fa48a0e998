package dev.staffetta.mailbox;

import dev.staffetta.journal.ReplicaStateReader;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.journal.StoreJournal;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Reads an account's mailboxes from this node's replica, without starting their entities. Blocks.
 */
public final class ReplicaMailboxReader {
  private final Store store;
  private final ReplicaStateReader<MailboxState> stateReader;

  public ReplicaMailboxReader(ActorSystem<?> system, Store store) {
    this.store = store;
    this.stateReader =
        new ReplicaStateReader<>(
            system, MailboxState.class, (state, event) -> ((MailboxChange) event).applyTo(state));
  }

  /** The content ids of all the account's messages, ascending and distinct. */
  public List<ContentId> contents(AccountId account) {
    ReplicaReader replica = store.reader(store.partitionOf(account.key()));
    String prefix = ShardedMailboxes.TYPE.name() + "|" + account.key() + "/";
    List<String> numbers = StoreJournal.idsAfter(replica, prefix, "", Integer.MAX_VALUE);
    return numbers.stream()
        .map(
            number ->
                stateReader.read(
                    replica,
                    prefix + number,
                    new VersionedState<>(
                        0, MailboxState.absent(new MailboxId(account, Long.parseLong(number))))))
        .flatMap(mailbox -> mailbox.state().messages().stream())
        .map(Message::content)
        .sorted()
        .distinct()
        .toList();
  }
}
