package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.util.Optional;

/**
 * An item of a relay queue in a backup. A cluster with another number of partitions has it in
 * another queue, so all its keys are derived again.
 */
public final class SavedQueueItem {
  private final QueueItem item;

  private SavedQueueItem(QueueItem item) {
    this.item = item;
  }

  /**
   * The item stored in one of a queue's key-value pairs; empty for an index entry or a finished
   * item.
   */
  public static Optional<SavedQueueItem> of(byte[] key, byte[] value) {
    return QueueKeys.items().contains(key)
        ? Optional.of(new SavedQueueItem(QueueItemCodec.read(value)))
        : Optional.empty();
  }

  /** The destination, which determines the item's partition. */
  public String destination() {
    return item.mail().destination();
  }

  public ContentId content() {
    return item.content();
  }

  /**
   * Adds the item to a partition's queue, which must not be running. The caller writes the content.
   */
  public void writeTo(WriteBatch.Builder batch, int partition) {
    QueueChange accepted = QueueChange.accepted(item, Optional.empty());
    accepted.keys().forEach(change -> change.writeTo(batch));
    accepted
        .starts()
        .forEach(
            reference ->
                batch.put(
                    StoreKeys.reference(
                        reference.content(), "RelayQueue|#" + partition, reference.number()),
                    new byte[0]));
  }
}
