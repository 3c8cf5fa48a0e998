package dev.staffetta.mailbox;

import dev.staffetta.journal.EntityPartition;
import dev.staffetta.journal.KeyChanges.KeyChange;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Passage;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A month's log of the messages that disappeared from the user's view or reappeared, stored beside
 * the mailboxes. It tells a JMAP client that was offline which messages are gone. Each entry, about
 * 70 bytes, is written with the event that caused it and is not held in any actor's memory.
 */
public final class StoredPassages {
  private static final byte GONE = 1;
  private static final byte BACK = 2;

  private StoredPassages() {}

  /** What is written. */
  static KeyChange put(String persistenceId, Passage passage, Instant at) {
    return KeyChange.put(
        Keys.passage(persistenceId, passage.modseq(), passage.uid()),
        ByteBuffer.allocate(2 * Long.BYTES + 1 + Integer.BYTES)
            .putLong(passage.content().high())
            .putLong(passage.content().low())
            .put(passage.isGone() ? GONE : BACK)
            .putInt((int) at.getEpochSecond())
            .array());
  }

  /** Those of a mailbox after a modseq, in their order. */
  public static List<Passage> after(Reader reader, MailboxId mailbox, long modseq) {
    List<Passage> passages = new ArrayList<>();
    try (Scan scan = reader.scan(Keys.passagesAfter(persistenceId(mailbox), modseq))) {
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

  private static Passage passage(Scan.Pair pair) {
    long[] numbers = Keys.passageNumbers(pair.key());
    ByteBuffer value = ByteBuffer.wrap(pair.value());
    return new Passage(
        numbers[0],
        numbers[1],
        new ContentId(value.getLong(), value.getLong()),
        value.get() == GONE);
  }

  /** One that is old. */
  @SuppressWarnings("ArrayRecordComponent") // A carrier only: they are not compared.
  public record Old(byte[] key, ContentId content, String account) {}

  /**
   * Some of those that are older than {@code before}, of any mailbox. Those of a mailbox are in the
   * order of time, so no more is read of each than is old.
   */
  public static List<Old> before(Reader reader, Instant before, int most) {
    List<Old> old = new ArrayList<>();
    KeyRange left = Keys.passages();
    boolean isMore = true;
    while (isMore && old.size() < most) {
      isMore = false;
      try (Scan scan = reader.scan(left)) {
        while (scan.hasNext() && old.size() < most) {
          Scan.Pair pair = scan.next();
          String mailbox = Keys.passagePersistenceId(pair.key());
          ByteBuffer value = ByteBuffer.wrap(pair.value());
          ContentId content = new ContentId(value.getLong(), value.getLong());
          value.get();
          if (Integer.toUnsignedLong(value.getInt()) >= before.getEpochSecond()) {
            left = new KeyRange(Keys.passagesAfter(mailbox, Long.MAX_VALUE - 1).to(), left.to());
            isMore = true;
            break;
          }
          old.add(new Old(pair.key(), content, EntityPartition.nameOf(mailbox)));
        }
      }
    }
    return old;
  }
}
