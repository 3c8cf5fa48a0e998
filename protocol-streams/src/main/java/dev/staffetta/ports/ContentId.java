package dev.staffetta.ports;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Names a content: the bytes of a message, which never change. A time, a count and 64 random bits,
 * so that any node may make one, and that what came together is stored together: neighbours in a
 * mailbox are mostly read from the same blocks. Of two that one node made the later one is the
 * higher, so that mails of one second stand in the order in which they came.
 *
 * <p>It also names the act that brought the content into a mailbox: the same content offered to the
 * same mailbox twice is a retry of one delivery.
 */
public record ContentId(long high, long low) implements Comparable<ContentId> {
  /** How far ids may run ahead of the clock, before a clock that was set back is followed. */
  private static final long MOST_AHEAD = 1000L << Short.SIZE;

  private static final AtomicLong LAST = new AtomicLong();
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A new id that nobody else has, and that cannot be guessed from earlier ones. */
  public static ContentId random() {
    long time = System.currentTimeMillis() << Short.SIZE;
    long high = LAST.updateAndGet(last -> follower(last, time));
    return new ContentId(high, RANDOM.nextLong());
  }

  /** What comes after an id's time and count, at a time. */
  static long follower(long last, long time) {
    return last < time || last - time > MOST_AHEAD ? time : last + 1;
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
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  @Override
  public int compareTo(ContentId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  /** 32 hexadecimal digits. */
  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
