package dev.staffetta.mailbox;

import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.journal.KeyChangingEvent.KeyChange;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A month's log of the messages that disappeared from the user's view or reappeared, stored beside
 * the mailboxes. It tells a JMAP client that was offline which messages are gone. Each entry, about
 * 70 bytes, is written with the event that caused it and is not held in any actor's memory.
 */
public final class VisibilityChangeLog {
  private static final byte GONE = 1;
  private static final byte BACK = 2;

  private VisibilityChangeLog() {}

  /** What is written. */
  static KeyChange put(String persistenceId, VisibilityChange passage, Instant at) {
    return KeyChange.put(
        StoreKeys.visibilityChange(persistenceId, passage.modseq(), passage.uid()),
        ByteBuffer.allocate(2 * Long.BYTES + 1 + Integer.BYTES)
            .putLong(passage.content().high())
            .putLong(passage.content().low())
            .put(passage.isGone() ? GONE : BACK)
            .putInt((int) at.getEpochSecond())
            .array());
  }

  /** Those of a mailbox after a modseq, in their order. */
  public static List<VisibilityChange> after(ReplicaReader reader, MailboxId mailbox, long modseq) {
    List<VisibilityChange> passages = new ArrayList<>();
    try (KeyValueScan scan =
        reader.scan(StoreKeys.visibilityChangesAfter(persistenceId(mailbox), modseq))) {
      while (scan.hasNext()) {
        passages.add(passage(scan.next()));
      }
    }
    return passages;
  }

  /** Its type and its id make an entity's persistence id. */
  private static String persistenceId(MailboxId mailbox) {
    return ShardedMailboxes.TYPE.name() + "|" + mailbox;
  }

  private static VisibilityChange passage(KeyValueScan.Pair pair) {
    long[] numbers = StoreKeys.visibilityChangeNumbers(pair.key());
    ByteBuffer value = ByteBuffer.wrap(pair.value());
    return new VisibilityChange(
        numbers[0],
        numbers[1],
        new ContentId(value.getLong(), value.getLong()),
        value.get() == GONE);
  }

  /** One that is old. */
  @SuppressWarnings("ArrayRecordComponent") // A carrier only: they are not compared.
  public record ExpiredEntry(byte[] key, ContentId content, String account) {}

  /**
   * Some of those that are older than {@code before}, of any mailbox. Those of a mailbox are in the
   * order of time, so no more is read of each than is old.
   */
  public static List<ExpiredEntry> before(ReplicaReader reader, Instant before, int most) {
    List<ExpiredEntry> old = new ArrayList<>();
    KeyRange left = StoreKeys.visibilityChanges();
    boolean isMore = true;
    while (isMore && old.size() < most) {
      isMore = false;
      try (KeyValueScan scan = reader.scan(left)) {
        while (scan.hasNext() && old.size() < most) {
          KeyValueScan.Pair pair = scan.next();
          String mailbox = StoreKeys.visibilityChangePersistenceId(pair.key());
          ByteBuffer value = ByteBuffer.wrap(pair.value());
          ContentId content = new ContentId(value.getLong(), value.getLong());
          value.get();
          if (Integer.toUnsignedLong(value.getInt()) >= before.getEpochSecond()) {
            left =
                new KeyRange(
                    StoreKeys.visibilityChangesAfter(mailbox, Long.MAX_VALUE - 1).to(), left.to());
            isMore = true;
            break;
          }
          old.add(new ExpiredEntry(pair.key(), content, EntityPartitioner.nameOf(mailbox)));
        }
      }
    }
    return old;
  }
}
