package dev.staffetta.jmap.mail.index;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The positions of all mailboxes of an account that ever had a message. Every request builds one,
 * for up to 5,000 mailboxes, so it is a single array. Immutable.
 */
final class AccountPosition {
  /** A mailbox's number, and the three components of its position. */
  private static final int ROW_LENGTH = 4;

  /**
   * The position of one mailbox in its history.
   *
   * @param seen the number of messages without \Deleted
   */
  record MailboxPosition(long modseq, long uidNext, long seen) {
    static final MailboxPosition UNUSED = new MailboxPosition(0, 1, 0);
  }

  /** Takes the mailboxes in ascending order. Used once. */
  static final class Builder {
    private final long[] rows;
    private int length;

    Builder(int maxMailboxes) {
      rows = new long[ROW_LENGTH * maxMailboxes];
    }

    void add(long mailbox, MailboxPosition position) {
      if (length > 0 && mailbox <= rows[length - ROW_LENGTH]) {
        throw new IllegalArgumentException("mailboxes are not in ascending order");
      }
      rows[length++] = mailbox;
      rows[length++] = position.modseq();
      rows[length++] = position.uidNext();
      rows[length++] = position.seen();
    }

    AccountPosition build(long incarnation) {
      return new AccountPosition(
          incarnation, length == rows.length ? rows : Arrays.copyOf(rows, length));
    }
  }

  private final long incarnation;
  private final long[] rows;

  private AccountPosition(long incarnation, long[] rows) {
    this.incarnation = incarnation;
    this.rows = rows;
  }

  /** Throws IllegalArgumentException or BufferUnderflowException if the bytes are malformed. */
  static AccountPosition decode(ByteBuffer bytes) {
    long incarnation = VarintCodec.read(bytes);
    int count = VarintCodec.readLength(bytes);
    if (count > bytes.remaining() / ROW_LENGTH) {
      throw new IllegalArgumentException("the mailboxes exceed the remaining bytes");
    }
    Builder builder = new Builder(count);
    long mailbox = 0;
    for (int i = 0; i < count; i++) {
      mailbox += VarintCodec.read(bytes);
      builder.add(
          mailbox,
          new MailboxPosition(
              VarintCodec.read(bytes), VarintCodec.read(bytes), VarintCodec.read(bytes)));
    }
    return builder.build(incarnation);
  }

  void encode(ByteArrayOutputStream bytes) {
    VarintCodec.write(bytes, incarnation);
    VarintCodec.write(bytes, size());
    for (int i = 0; i < rows.length; i++) {
      boolean isDifference = i % ROW_LENGTH == 0 && i > 0;
      VarintCodec.write(bytes, isDifference ? rows[i] - rows[i - ROW_LENGTH] : rows[i]);
    }
  }

  /** The INBOX's incarnation, which differs for a later account of the same name. */
  long incarnation() {
    return incarnation;
  }

  /** The numbers of the mailboxes, ascending. */
  LongStream mailboxes() {
    return IntStream.range(0, size()).mapToLong(this::mailbox);
  }

  MailboxPosition of(long mailbox) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (mailbox(middle) < mailbox) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < size() && mailbox(low) == mailbox ? position(low) : MailboxPosition.UNUSED;
  }

  /** The mailboxes that have another position in {@code other}. */
  SortedSet<Long> differences(AccountPosition other) {
    SortedSet<Long> candidates = new TreeSet<>();
    int own = 0;
    int theirs = 0;
    while (own < size() || theirs < other.size()) {
      if (theirs == other.size() || (own < size() && mailbox(own) < other.mailbox(theirs))) {
        candidates.add(mailbox(own++));
      } else if (own == size() || mailbox(own) > other.mailbox(theirs)) {
        candidates.add(other.mailbox(theirs++));
      } else if (!position(own++).equals(other.position(theirs++))) {
        candidates.add(mailbox(own - 1));
      }
    }
    candidates.removeIf(mailbox -> of(mailbox).equals(other.of(mailbox)));
    return candidates;
  }

  long sizeInBytes() {
    return (long) Long.BYTES * rows.length;
  }

  @Override
  public boolean equals(Object object) {
    return object instanceof AccountPosition other
        && incarnation == other.incarnation
        && Arrays.equals(rows, other.rows);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(incarnation) + Arrays.hashCode(rows);
  }

  private int size() {
    return rows.length / ROW_LENGTH;
  }

  private long mailbox(int row) {
    return rows[ROW_LENGTH * row];
  }

  private MailboxPosition position(int row) {
    int start = ROW_LENGTH * row;
    return new MailboxPosition(rows[start + 1], rows[start + 2], rows[start + 3]);
  }
}
