package dev.staffetta.store.keys;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The indexes that are ordered by time, so that finding what is due reads nothing else. A key is
 * the index's prefix, a time since 1970 (8 bytes), and a subject that says what is due.
 */
@SuppressWarnings("ImmutableEnumChecker") // The prefix never changes.
public enum DueIndex {
  CONTENT_SWEEP(KeyFamily.SWEEP.key()),
  QUEUE_FINISH_TIME(KeyFamily.QUEUE_FINISH_TIME.key()),
  HOLD_EXPIRY(KeyFamily.SENDER_HOLD.key().tag('E')),
  DELIVERABILITY(KeyFamily.DELIVERABILITY.key()),
  SRS_SENDER(KeyFamily.SRS_SENDER.key()),
  CERTIFICATE_RENEWAL(KeyFamily.CERTIFICATE_CHECK.key().tag('R')),
  CERTIFICATE_REQUEST(KeyFamily.CERTIFICATE_CHECK.key().tag('Q')),
  CERTIFICATE_DISCOVERY(KeyFamily.CERTIFICATE_CHECK.key().tag('D')),
  MIGRATION(KeyFamily.MIGRATION_DUE.key()),
  SPAM_TRAINING(KeyFamily.SPAM_POOL_DUE.key()),
  RECALL(KeyFamily.RECALL_DUE.key()),
  QUARANTINE_EXPIRY(KeyFamily.QUARANTINE_EXPIRY.key()),
  QUARANTINE_NOTICE(KeyFamily.QUARANTINE_NOTICE.key()),
  WEBHOOK(KeyFamily.WEBHOOK_DUE.key()),
  ACCOUNT_DATA(KeyFamily.ACCOUNT_DATA_DUE.key()),
  GROUPWARE(KeyFamily.GROUPWARE_DUE.key()),
  DKIM_ROTATION(KeyFamily.DKIM_ROTATION.key(), TimeUnit.SECONDS),
  UNDELETE_TASK(KeyFamily.UNDELETE_TASK.key());

  private final byte[] prefix;
  private final long unitInMillis;

  DueIndex(KeyBuilder prefix) {
    this(prefix, TimeUnit.MILLISECONDS);
  }

  DueIndex(KeyBuilder prefix, TimeUnit unit) {
    this.prefix = prefix.build();
    this.unitInMillis = unit.toMillis(1);
  }

  /** A value that tells an entry from an earlier one with the same key. */
  public static byte[] uniqueValue() {
    return Longs.toByteArray(ThreadLocalRandom.current().nextLong());
  }

  /** Starts a key; the caller appends the subject. The time is rounded down to the unit. */
  public KeyBuilder key(Instant due) {
    return new KeyBuilder(prefix[0])
        .bytes(Arrays.copyOfRange(prefix, 1, prefix.length))
        .int64(Math.floorDiv(due.toEpochMilli(), unitInMillis));
  }

  /** The entries whose {@link #time} is before this one. */
  public KeyRange before(Instant time) {
    return new KeyRange(prefix, key(time.plusMillis(unitInMillis - 1)).build());
  }

  /** All entries that are not {@link #before} this time. */
  public KeyRange from(Instant time) {
    return new KeyRange(before(time).to(), KeyRange.beginningWith(prefix).to());
  }

  public Instant time(byte[] key) {
    // Padded, so that a truncated key fails its own task, and not each search for due entries.
    byte[] padded = Arrays.copyOf(key, prefix.length + Long.BYTES);
    return Instant.ofEpochMilli(ByteBuffer.wrap(padded).getLong(prefix.length) * unitInMillis);
  }

  public byte[] subject(byte[] key) {
    return Arrays.copyOfRange(key, prefix.length + Long.BYTES, key.length);
  }

  /** The texts of a subject, split at zero bytes. */
  public List<String> texts(byte[] key) {
    return Splitter.on('\0').splitToList(new String(subject(key), StandardCharsets.UTF_8));
  }
}
