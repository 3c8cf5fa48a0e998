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
import java.util.Optional;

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
   * What a part of the log has that is old.
   *
   * @param mailboxesLeft of those that might have been visited
   * @param rest the keys that were not looked at; empty: the end was reached
   */
  public record Expired(List<ExpiredEntry> entries, int mailboxesLeft, Optional<KeyRange> rest) {}

  /**
   * Up to {@code most} entries of a range that are older than {@code before}. Those of a mailbox
   * are in the order of time, so it is left at its first recent one.
   *
   * @param maxMailboxes how many mailboxes with recent entries are visited
   */
  public static Expired before(
      ReplicaReader reader, KeyRange range, Instant before, int most, int maxMailboxes) {
    List<ExpiredEntry> old = new ArrayList<>();
    KeyRange rest = range;
    int mailboxesLeft = maxMailboxes;
    while (mailboxesLeft > 0 && old.size() < most) {
      try (KeyValueScan scan = reader.scan(rest)) {
        boolean isOld = true;
        while (isOld && old.size() < most) {
          if (!scan.hasNext()) {
            return new Expired(old, mailboxesLeft, Optional.empty());
          }
          KeyValueScan.Pair pair = scan.next();
          String mailbox = StoreKeys.ownerOf(pair.key());
          ByteBuffer value = ByteBuffer.wrap(pair.value());
          ContentId content = new ContentId(value.getLong(), value.getLong());
          value.get();
          isOld = Integer.toUnsignedLong(value.getInt()) < before.getEpochSecond();
          if (isOld) {
            old.add(new ExpiredEntry(pair.key(), content, EntityPartitioner.nameOf(mailbox)));
            rest = rest.after(pair.key());
          } else {
            mailboxesLeft--;
            rest =
                new KeyRange(
                    StoreKeys.visibilityChangesAfter(mailbox, Long.MAX_VALUE - 1).to(), rest.to());
          }
        }
      }
    }
    return new Expired(old, mailboxesLeft, Optional.of(rest));
  }
}
