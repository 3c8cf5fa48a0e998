package dev.staffetta.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Identifies a content: the immutable bytes of a message. It consists of a timestamp, a counter and
 * 64 random bits, so that any node can generate one and messages that arrived together are stored
 * together: adjacent messages of a mailbox are mostly read from the same blocks. Ids from one node
 * increase, so messages of the same second sort in arrival order.
 *
 * <p>It also identifies the operation that put the content into a mailbox: offering the same
 * content to the same mailbox twice is a retry of one delivery.
 */
public record ContentId(long high, long low) implements Comparable<ContentId> {
  /** How far ids may run ahead of the clock, before a clock that was set back is followed. */
  private static final long MAX_CLOCK_LEAD = 1000L << Short.SIZE;

  private static final AtomicLong LAST = new AtomicLong();
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A new id that nobody else has, and that cannot be guessed from earlier ones. */
  public static ContentId random() {
    long time = System.currentTimeMillis() << Short.SIZE;
    long high = LAST.updateAndGet(last -> nextTimeAndCount(last, time));
    return new ContentId(high, RANDOM.nextLong());
  }

  /** What comes after an id's time and count, at a time. */
  static long nextTimeAndCount(long last, long time) {
    return last < time || last - time > MAX_CLOCK_LEAD ? time : last + 1;
  }

  /** The lowest that {@link #random} makes at a time. */
  public static ContentId firstOf(Instant time) {
    return new ContentId(time.toEpochMilli() << Short.SIZE, 0);
  }

  /**
   * The id of something that is made of the content, the same whenever it is made: a report on it,
   * the copy that goes on to another address.
   *
   * @param what it is
   */
  public ContentId derived(String... what) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(toString().getBytes(StandardCharsets.US_ASCII));
      for (String part : what) {
        digest.update((byte) 0);
        digest.update(part.getBytes(StandardCharsets.UTF_8));
      }
      ByteBuffer hash = ByteBuffer.wrap(digest.digest());
      return new ContentId(hash.getLong(), hash.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  @Override
  public int compareTo(ContentId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  // Written out, with a record's results: the generated ones are slow until they are compiled.
  @Override
  public boolean equals(Object other) {
    return other instanceof ContentId id && high == id.high && low == id.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  /** 32 hexadecimal digits. */
  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
