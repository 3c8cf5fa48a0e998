package dev.staffetta.model;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Up to {@link #CAPACITY} neighbouring messages of a {@link MessageTable} in columns: 56 bytes a
 * message, 4 more where any of them has keywords, and 4 more where any has a save date of its own.
 *
 * <p>Immutable; a table that changes shares all segments that did not. So two tables of one mailbox
 * differ just where their segments are not the same object, and whoever stores segments need write
 * only those.
 */
public final class MessageSegment {
  /** Messages in a full segment. */
  public static final int CAPACITY = 1024;

  /** Years have four digits in UTC, too (RFC 9051 9, date-year; RFC 8620 1.4, UTCDate). */
  private static final long FIRST_DATE = Instant.parse("0000-01-01T00:00:00Z").getEpochSecond();

  private static final long LAST_DATE = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  /** No messages: the only segment without any, and in no table. */
  static final MessageSegment NONE =
      new MessageSegment(
          new long[0],
          new long[0],
          KeywordColumn.NONE,
          new long[0],
          new long[0],
          new long[0],
          new long[0],
          new int[0]);

  private final long[] uids;
  private final long[] flags;
  private final KeywordColumn keywords;
  private final long[] modseqs;
  private final long[] sizes;

  /** In seconds since 1970; negative before, for imported mail may have any year. */
  private final long[] dates;

  private final long[] contents;

  /** In seconds since 1970, unsigned. 0, or no element at all: the internal date. */
  private final int[] saveDates;

  private MessageSegment(
      long[] uids,
      long[] flags,
      KeywordColumn keywords,
      long[] modseqs,
      long[] sizes,
      long[] dates,
      long[] contents,
      int[] saveDates) {
    this.uids = uids;
    this.flags = flags;
    this.keywords = keywords;
    this.modseqs = modseqs;
    this.sizes = sizes;
    this.dates = dates;
    this.contents = contents;
    this.saveDates = saveDates;
  }

  /** The segment of these messages, 1 to {@link #CAPACITY}, ascending by UID. */
  public static MessageSegment of(List<Message> messages) {
    if (messages.isEmpty()) {
      throw new IllegalArgumentException("a segment holds at least 1 message");
    }
    return NONE.append(messages);
  }

  /** This segment and, behind it, messages with higher UIDs, as many as there is room for. */
  MessageSegment append(List<Message> messages) {
    int size = uids.length;
    int n = size + messages.size();
    if (n > CAPACITY) {
      throw new IllegalArgumentException(
          "a segment holds at most " + CAPACITY + " messages, not " + n);
    }
    MessageSegment result =
        new MessageSegment(
            Arrays.copyOf(uids, n),
            Arrays.copyOf(flags, n),
            hasKeywords(messages)
                ? KeywordColumn.of(
                    n, i -> i < size ? keywords(i) : messages.get(i - size).keywords())
                : keywords,
            Arrays.copyOf(modseqs, n),
            Arrays.copyOf(sizes, n),
            Arrays.copyOf(dates, n),
            Arrays.copyOf(contents, 2 * n),
            messages.stream().anyMatch(Message::hasOwnSaveDate)
                ? Arrays.copyOf(saveDates, n)
                : saveDates);
    for (int i = size; i < n; i++) {
      result.set(i, messages.get(i - size));
    }
    return result;
  }

  /** Whether any message here has keywords, or any of these. */
  private boolean hasKeywords(List<Message> messages) {
    return !keywords.isEmpty() || messages.stream().anyMatch(m -> !m.keywords().isEmpty());
  }

  /** Writes a row of a segment that nobody else has seen yet. */
  private void set(int index, Message message) {
    if (index > 0 && message.uid() <= uids[index - 1]) {
      throw new IllegalArgumentException("UID " + message.uid() + " after " + uids[index - 1]);
    }
    uids[index] = message.uid();
    flags[index] = message.flags();
    modseqs[index] = message.modseq();
    sizes[index] = message.size();
    dates[index] =
        Math.max(FIRST_DATE, Math.min(message.internalDate().getEpochSecond(), LAST_DATE));
    contents[2 * index] = message.content().high();
    contents[2 * index + 1] = message.content().low();
    if (message.hasOwnSaveDate()) {
      saveDates[index] = (int) message.saveDate().getEpochSecond();
    }
  }

  /** Messages in it, at least 1. */
  public int size() {
    return uids.length;
  }

  /** The message at {@code index}, from 0. */
  public Message get(int index) {
    return new Message(
        uids[index],
        flags[index],
        keywords(index),
        modseqs[index],
        sizes[index],
        internalDate(index),
        content(index),
        saveDate(index));
  }

  /** The UID at {@code index}. */
  public long uid(int index) {
    return uids[index];
  }

  /** The system flags at {@code index}. */
  public long flags(int index) {
    return flags[index];
  }

  /** The keywords at {@code index}. */
  public Keywords keywords(int index) {
    return keywords.get(index);
  }

  /** About how much memory the different sets of keywords here take. */
  int keywordBytes() {
    return keywords.weightInBytes();
  }

  /** The modseq at {@code index}. */
  public long modseq(int index) {
    return modseqs[index];
  }

  /** The size of the message at {@code index}, in bytes. */
  long sizeOf(int index) {
    return sizes[index];
  }

  Instant internalDate(int index) {
    return Instant.ofEpochSecond(dates[index]);
  }

  Instant saveDate(int index) {
    return index < saveDates.length && saveDates[index] != 0
        ? Instant.ofEpochSecond(Integer.toUnsignedLong(saveDates[index]))
        : internalDate(index);
  }

  ContentId content(int index) {
    return new ContentId(contents[2 * index], contents[2 * index + 1]);
  }

  /** The lowest UID. */
  public long firstUid() {
    return uids[0];
  }

  /** The highest UID. */
  public long lastUid() {
    return uids[uids.length - 1];
  }

  /**
   * The index of a UID; negative when it is not here, as {@link Arrays#binarySearch(long[], long)}.
   */
  public int indexOf(long uid) {
    return Arrays.binarySearch(uids, uid);
  }

  /** Where the row of UIDs ends, at {@code limit} at last, that begins at {@code from}. */
  int endOfUidRun(int from, int limit) {
    int last = from;
    int step = 1;
    // Steps twice as long each, then half as long: a short row costs little, and so does a long
    // one.
    while (last + step < limit && isRow(from, last + step)) {
      last += step;
      step *= 2;
    }
    for (; step > 0; step /= 2) {
      if (last + step < limit && isRow(from, last + step)) {
        last += step;
      }
    }
    return last + 1;
  }

  /** Whether no UID is left out between two indexes. */
  private boolean isRow(int from, int last) {
    return uids[last] - uids[from] == last - from;
  }

  /** This segment with the flags and modseqs of these rows, which are all here. */
  MessageSegment withFlags(List<Message> rows) {
    long[] f = flags.clone();
    long[] m = modseqs.clone();
    Map<Integer, Keywords> changed = new HashMap<>();
    for (Message row : rows) {
      int index = indexOf(row.uid());
      f[index] = row.flags();
      m[index] = row.modseq();
      changed.put(index, row.keywords());
    }
    KeywordColumn k =
        hasKeywords(rows)
            ? KeywordColumn.of(uids.length, i -> changed.getOrDefault(i, keywords(i)))
            : keywords;
    return new MessageSegment(uids, f, k, m, sizes, dates, contents, saveDates);
  }
}
