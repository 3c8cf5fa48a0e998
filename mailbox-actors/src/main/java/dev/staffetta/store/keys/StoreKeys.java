package dev.staffetta.store.keys;

import dev.staffetta.model.ContentId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * The keys of a partition. The first byte says what it is; numbers are big-endian, so that the
 * order of keys is the order of numbers; texts are UTF-8 and end with a zero byte.
 *
 * <pre>
 * 00                                                    index and term of the last entry applied
 * 01  batch id (16)  piece (4)                          a piece of a batch too large for one entry
 * 02                                                    of this replica alone, and hidden from readers
 *                                                       (dev.staffetta.store.volume)
 * 03                                                    the last request to verify the replicas
 * 04                                                    the partition's {@link KeyShare} since its last split
 * 05                                                    the key at which the clean-up after it resumes
 * 10  persistence id 0  sequence number (8)             an event
 * 11  persistence id 0                                  highest sequence number, deleted up to
 * 20  persistence id 0  sequence number (8)             root of a snapshot
 * 21  persistence id 0  generation (8)  number (4)      segment of snapshots
 * 22  persistence id 0                                  generation of the last snapshot begun
 * 30  content id (16)                                   size and summary of a content
 * 31  content id (16)  chunk (4)                        its bytes
 * 32  content id (16)  persistence id 0  number (8)     that entity refers to the content, for its
 *                                                       message of this number: a UID
 * 33  milliseconds since 1970 (8)  content id (16)      look then whether something refers to it
 * 34  content id (16)                                   the newest such time, 8 bytes
 * 35  content id (16)                                   its header once more, where the rest is longer
 * 36  content id (16)  account 0                        the account uploaded it or expunged it, and may
 *                                                       read it until it is swept
 * 40 to 4f                                              what waits to be sent (dev.staffetta.relay)
 * 50  persistence id 0                                  this account's password has a quick hash still
 * 60  account 0                                         octets of all its messages, 8 bytes
 * 61  account 0                                         how many it may have, 8 bytes
 * 62, 63                                                which aliases lead to an address (dev.staffetta.domain)
 * 64, 65                                                lists of domains and addresses (dev.staffetta.domain)
 * 66, 67                                                certificates of domains (dev.staffetta.certificate)
 * 70  persistence id 0  modseq (8)  UID (4)             a message went out of sight then, or came back
 * 71  account 0  content id (16)                        the thread that a mail was put into
 * 72                                                    the mailbox at which the sweep of 70 resumes
 * 80  account 0  name 0                                 a note of an account (dev.staffetta.store.accountdata)
 * 81  milliseconds since 1970 (8)  account 0  name 0    look at that note then
 * 82  name 0  account 0                                 the account has a note of this name
 * 90  domain 0                                          recipients that it has sent to (dev.staffetta.limits)
 * 91  seconds since 1970 (8)  domain                    its DKIM key rotation is due (dev.staffetta.domain.rotation)
 * b0                                                    the state of backups (dev.staffetta.backup)
 * </pre>
 *
 * <p>Splits and restores must know the partition of every kind of key: see {@link KeyOwner}.
 */
@SuppressWarnings(
    "ByteBufferBackingArray") // every buffer is allocated here, exactly as long as its key
public final class StoreKeys {
  private static final byte APPLIED = 0x00;
  private static final byte STAGED = 0x01;
  private static final byte LOCAL = 0x02;
  private static final byte VERIFICATION_REQUEST = 0x03;
  private static final byte SHARE = 0x04;
  private static final byte CLEANUP_CURSOR = 0x05;
  private static final byte EVENT = 0x10;
  private static final byte HIGHEST = 0x11;
  private static final byte SNAPSHOT = 0x20;
  private static final byte SEGMENT = 0x21;
  private static final byte GENERATION = 0x22;
  private static final byte CONTENT = 0x30;
  private static final byte CHUNK = 0x31;
  private static final byte REFERENCE = 0x32;
  private static final byte SWEEP = 0x33;
  private static final byte NEWEST_SWEEP = 0x34;
  private static final byte HEADER = 0x35;
  private static final byte HOLDER = 0x36;
  private static final byte QUICK_PASSWORD = 0x50;
  private static final byte USED = 0x60;
  private static final byte QUOTA = 0x61;
  private static final byte VISIBILITY_CHANGE = 0x70;
  private static final byte THREAD = 0x71;
  private static final byte NOTE = (byte) 0x80;
  private static final byte DUE_NOTE = (byte) 0x81;
  private static final byte WITH_NOTE = (byte) 0x82;

  private static final byte IMPORT_RECORDS = (byte) 0x98;

  private static final int CONTENT_ID_BYTES = 2 * Long.BYTES;

  private StoreKeys() {}

  /**
   * Whether a pair is one of the few numbers that an entity or an account is asked for all along.
   */
  public static boolean isCounter(byte[] key) {
    return key.length > 0 && (key[0] == HIGHEST || key[0] == USED || key[0] == QUOTA);
  }

  /** Where the state machine keeps how far it has got. */
  public static byte[] applied() {
    return new byte[] {APPLIED};
  }

  /** A key that never has a value. */
  public static byte[] unused() {
    return new byte[] {APPLIED, 0};
  }

  /** All keys. */
  public static KeyRange all() {
    return new KeyRange(new byte[0], new byte[] {(byte) 0xFF});
  }

  /** The keys that a replica keeps for itself; they differ between replicas. */
  public static KeyRange local() {
    return KeyRange.beginningWith(new byte[] {LOCAL});
  }

  /** Writing this key has every replica verify its data as of that log entry. */
  public static byte[] verificationRequest() {
    return new byte[] {VERIFICATION_REQUEST};
  }

  /** Absent until a split concerns the partition. */
  public static byte[] share() {
    return new byte[] {SHARE};
  }

  /** Present while the partition has keys that a split gave to another; empty at first. */
  public static byte[] cleanupCursor() {
    return new byte[] {CLEANUP_CURSOR};
  }

  /** The keys of the partition's relay queue. */
  public static KeyRange relayQueue() {
    return new KeyRange(new byte[] {0x40}, new byte[] {QUICK_PASSWORD});
  }

  /** Whether a key is one that {@link #reference} gives. */
  public static boolean isReference(byte[] key) {
    return key.length > 1 + CONTENT_ID_BYTES && key[0] == REFERENCE;
  }

  /** A piece of a staged batch, from 0. */
  public static byte[] staged(byte[] batchId, int piece) {
    return ByteBuffer.allocate(1 + batchId.length + Integer.BYTES)
        .put(STAGED)
        .put(batchId)
        .putInt(piece)
        .array();
  }

  /** All pieces of all staged batches. */
  public static KeyRange staged() {
    return KeyRange.beginningWith(new byte[] {STAGED});
  }

  /** An event. */
  public static byte[] event(String persistenceId, long sequenceNumber) {
    return number(EVENT, persistenceId, sequenceNumber);
  }

  /** Events with sequence numbers from {@code first} to {@code last}, both included. */
  public static KeyRange events(String persistenceId, long first, long last) {
    return new KeyRange(
        event(persistenceId, first),
        last == Long.MAX_VALUE
            ? KeyRange.beginningWith(text(EVENT, persistenceId, 0).array()).to()
            : event(persistenceId, last + 1));
  }

  /** The sequence number at the end of an event's or a snapshot's key. */
  public static long sequenceNumber(byte[] key) {
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  /** Highest sequence number ever written, and up to where events were deleted. */
  public static byte[] highest(String persistenceId) {
    return text(HIGHEST, persistenceId, 0).array();
  }

  /** The root of a snapshot. */
  public static byte[] snapshot(String persistenceId, long sequenceNumber) {
    return number(SNAPSHOT, persistenceId, sequenceNumber);
  }

  /** The roots of all snapshots. */
  public static KeyRange snapshots(String persistenceId) {
    return KeyRange.beginningWith(text(SNAPSHOT, persistenceId, 0).array());
  }

  /** A segment: the {@code number}th of those that the snapshot of this generation wrote. */
  public static byte[] segment(String persistenceId, long generation, int number) {
    ByteBuffer key = text(SEGMENT, persistenceId, Long.BYTES + Integer.BYTES);
    return key.putLong(generation).putInt(number).array();
  }

  /** The generation of the last snapshot begun, and how many segments it may have written. */
  public static byte[] generation(String persistenceId) {
    return text(GENERATION, persistenceId, 0).array();
  }

  /** Size and summary of a content; written when all of its bytes are. */
  public static byte[] content(ContentId content) {
    return content(CONTENT, content, 0).array();
  }

  /** The header of a content, apart from its chunks; not every content has one. */
  public static byte[] header(ContentId content) {
    return content(HEADER, content, 0).array();
  }

  /** The content of a key that {@link #content} gave, {@link #header}, or {@link #reference}. */
  public static ContentId contentOf(byte[] key) {
    ByteBuffer buffer = ByteBuffer.wrap(key);
    return new ContentId(buffer.getLong(1), buffer.getLong(1 + Long.BYTES));
  }

  /** A chunk of a content, from 0. */
  public static byte[] chunk(ContentId content, int number) {
    return content(CHUNK, content, Integer.BYTES).putInt(number).array();
  }

  /** Whether a key is one that {@link #chunk} gives. */
  public static boolean isChunk(byte[] key) {
    return key.length == 1 + CONTENT_ID_BYTES + Integer.BYTES && key[0] == CHUNK;
  }

  /** The chunks of all contents. */
  public static KeyRange chunks() {
    return KeyRange.beginningWith(new byte[] {CHUNK});
  }

  /** All chunks of a content. */
  public static KeyRange chunks(ContentId content) {
    return KeyRange.beginningWith(content(CHUNK, content, 0).array());
  }

  /** Says that an entity refers to a content, for its {@code number}th message; empty value. */
  public static byte[] reference(ContentId content, String persistenceId, long number) {
    byte[] owner = utf8(persistenceId);
    return content(REFERENCE, content, owner.length + 1 + Long.BYTES)
        .put(owner)
        .put((byte) 0)
        .putLong(number)
        .array();
  }

  /** What the references to a content begin with. */
  public static byte[] references(ContentId content) {
    return content(REFERENCE, content, 0).array();
  }

  /** The prefix of the references to a content by entities whose persistence ids begin so. */
  public static byte[] references(ContentId content, String persistenceIdPrefix) {
    byte[] owner = utf8(persistenceIdPrefix);
    return content(REFERENCE, content, owner.length).put(owner).array();
  }

  /** Says that an account may read a content without a reference to it; empty value. */
  public static byte[] holder(ContentId content, String account) {
    byte[] bytes = utf8(account);
    return content(HOLDER, content, bytes.length + 1).put(bytes).put((byte) 0).array();
  }

  /** All such keys of a content. */
  public static KeyRange holders(ContentId content) {
    return KeyRange.beginningWith(content(HOLDER, content, 0).array());
  }

  /** What refers to this content, and to all with higher ids. */
  public static KeyRange referencesFrom(ContentId first) {
    return new KeyRange(references(first), KeyRange.beginningWith(new byte[] {REFERENCE}).to());
  }

  /** The entity that refers, by a key that {@link #reference} gave; {@link #contentOf}: to what. */
  public static String referringPersistenceId(byte[] key) {
    int begin = 1 + CONTENT_ID_BYTES;
    return new String(key, begin, key.length - begin - 1 - Long.BYTES, StandardCharsets.UTF_8);
  }

  /** Says that from {@code due} on a content may be swept if nothing refers to it. */
  public static byte[] sweep(Instant due, ContentId content) {
    return ByteBuffer.allocate(1 + Long.BYTES + CONTENT_ID_BYTES)
        .put(SWEEP)
        .putLong(due.toEpochMilli())
        .putLong(content.high())
        .putLong(content.low())
        .array();
  }

  /** When a content is due at the latest: a sweep key of an earlier time says nothing any more. */
  public static byte[] newestSweep(ContentId content) {
    return content(NEWEST_SWEEP, content, 0).array();
  }

  /** All sweep keys due before {@code now}. */
  public static KeyRange sweepsDueBefore(Instant now) {
    return new KeyRange(
        new byte[] {SWEEP},
        ByteBuffer.allocate(1 + Long.BYTES).put(SWEEP).putLong(now.toEpochMilli()).array());
  }

  /** All sweep keys of one millisecond. */
  public static KeyRange sweepsDueAt(Instant due) {
    return new KeyRange(sweepsDueBefore(due).to(), sweepsDueBefore(due.plusMillis(1)).to());
  }

  /** The content of a sweep key. */
  public static ContentId sweptContent(byte[] sweepKey) {
    ByteBuffer key = ByteBuffer.wrap(sweepKey);
    return new ContentId(key.getLong(1 + Long.BYTES), key.getLong(1 + 2 * Long.BYTES));
  }

  /** Says that an account's password is kept by a hash that is quick to try; empty value. */
  public static byte[] quickPassword(String persistenceId) {
    return text(QUICK_PASSWORD, persistenceId, 0).array();
  }

  /** All such accounts. */
  public static KeyRange quickPasswords() {
    return KeyRange.beginningWith(new byte[] {QUICK_PASSWORD});
  }

  /** The account of such a key. */
  public static String persistenceId(byte[] quickPasswordKey) {
    return new String(quickPasswordKey, 1, quickPasswordKey.length - 2, StandardCharsets.UTF_8);
  }

  /**
   * How many octets the messages in all mailboxes of an account have: a number that is added to.
   */
  public static byte[] used(String account) {
    return text(USED, account, 0).array();
  }

  /** How many octets an account may have; it has no value where the settings say. */
  public static byte[] quota(String account) {
    return text(QUOTA, account, 0).array();
  }

  /** Says that a mailbox's message went out of its reader's sight at a modseq, or came back. */
  public static byte[] visibilityChange(String persistenceId, long modseq, long uid) {
    return text(VISIBILITY_CHANGE, persistenceId, Long.BYTES + Integer.BYTES)
        .putLong(modseq)
        .putInt((int) uid)
        .array();
  }

  /** All that is said so of a mailbox, after a modseq. */
  public static KeyRange visibilityChangesAfter(String persistenceId, long modseq) {
    return new KeyRange(
        visibilityChange(persistenceId, modseq + 1, 0),
        KeyRange.beginningWith(text(VISIBILITY_CHANGE, persistenceId, 0).array()).to());
  }

  /** All that is said so of any mailbox. */
  public static KeyRange visibilityChanges() {
    return KeyRange.beginningWith(new byte[] {VISIBILITY_CHANGE});
  }

  /** The mailbox of such a key, by its persistence id. */
  public static String visibilityChangePersistenceId(byte[] key) {
    return new String(key, 1, key.length - 2 - Long.BYTES - Integer.BYTES, StandardCharsets.UTF_8);
  }

  /** The modseq and the UID of such a key. */
  public static long[] visibilityChangeNumbers(byte[] key) {
    ByteBuffer numbers = ByteBuffer.wrap(key, key.length - Long.BYTES - Integer.BYTES, 12);
    return new long[] {numbers.getLong(), Integer.toUnsignedLong(numbers.getInt())};
  }

  /** The records of one write of an import into a mailbox, from 0. */
  public static byte[] importRecords(String persistenceId, int position) {
    return number(IMPORT_RECORDS, persistenceId, position);
  }

  /** Where it is said which thread a mail of an account is in. */
  public static byte[] thread(String account, ContentId mail) {
    return text(THREAD, account, CONTENT_ID_BYTES).putLong(mail.high()).putLong(mail.low()).array();
  }

  /** The threads of all mails of an account. */
  public static KeyRange threads(String account) {
    return KeyRange.beginningWith(text(THREAD, account, 0).array());
  }

  /** The mail of such a key. */
  public static ContentId threadedMail(byte[] key) {
    ByteBuffer id = ByteBuffer.wrap(key, key.length - CONTENT_ID_BYTES, CONTENT_ID_BYTES);
    return new ContentId(id.getLong(), id.getLong());
  }

  /** Something that is remembered for an account. */
  public static byte[] note(String account, String name) {
    byte[] bytes = utf8(name);
    return text(NOTE, account, bytes.length + 1).put(bytes).put((byte) 0).array();
  }

  /** All that is remembered for an account. */
  public static KeyRange notes(String account) {
    return KeyRange.beginningWith(text(NOTE, account, 0).array());
  }

  /** Says that a note is to be looked at then; the value tells this wish from others. */
  public static byte[] dueNote(Instant due, String account, String name) {
    byte[] note = note(account, name);
    return ByteBuffer.allocate(note.length + Long.BYTES)
        .put(DUE_NOTE)
        .putLong(due.toEpochMilli())
        .put(note, 1, note.length - 1)
        .array();
  }

  /** All that is to be looked at before {@code now}. */
  public static KeyRange notesDueBefore(Instant now) {
    return new KeyRange(
        new byte[] {DUE_NOTE},
        ByteBuffer.allocate(1 + Long.BYTES).put(DUE_NOTE).putLong(now.toEpochMilli()).array());
  }

  /** The account and the name of such a key. */
  public static String[] dueNote(byte[] key) {
    int begin = 1 + Long.BYTES;
    return new String(key, begin, key.length - begin - 1, StandardCharsets.UTF_8).split("\0", -1);
  }

  /** Says that an account has a note of a name; empty value. */
  public static byte[] accountWithNote(String name, String account) {
    byte[] bytes = utf8(account);
    return text(WITH_NOTE, name, bytes.length + 1).put(bytes).put((byte) 0).array();
  }

  /** All accounts that have one. */
  public static KeyRange accountsWithNote(String name) {
    return KeyRange.beginningWith(text(WITH_NOTE, name, 0).array());
  }

  /** The account of such a key. */
  public static String accountWithNote(byte[] key) {
    return new String(key, 1, key.length - 2, StandardCharsets.UTF_8).split("\0", -1)[1];
  }

  private static byte[] number(byte kind, String text, long number) {
    return text(kind, text, Long.BYTES).putLong(number).array();
  }

  private static ByteBuffer text(byte kind, String text, int more) {
    byte[] bytes = utf8(text);
    return ByteBuffer.allocate(1 + bytes.length + 1 + more).put(kind).put(bytes).put((byte) 0);
  }

  private static ByteBuffer content(byte kind, ContentId content, int more) {
    return ByteBuffer.allocate(1 + CONTENT_ID_BYTES + more)
        .put(kind)
        .putLong(content.high())
        .putLong(content.low());
  }

  private static byte[] utf8(String text) {
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("a key's text may not contain a zero character: " + text);
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
