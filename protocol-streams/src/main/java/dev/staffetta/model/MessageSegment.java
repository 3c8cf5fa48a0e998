package dev.staffetta.model;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Up to {@link #CAPACITY} neighbouring messages of a {@link MessageTable} in columns: 56 bytes a
 * message, 4 more where any of them has keywords, and 4 more where any has a save date of its own.
 *
 * <p>Immutable; a table that changes shares all segments that did not. So two tables of one mailbox
 * differ just where their segments are not the same object, and whoever stores segments need write
 * only those.
 *
 * <p>A segment may begin with nothing but its {@link #summary}. Reading a message then blocks until
 * it is loaded, so callers on a dispatcher wait for {@link MessageTable#load} first. Thread-safe.
 */
public final class MessageSegment {
  /** Messages in a full segment. */
  public static final int CAPACITY = 1024;

  /** No messages: the only segment without any, and in no table. */
  static final MessageSegment NONE = new MessageSegment(MessageColumns.NONE);

  private record Unloaded(SegmentLoader loader, int number) {}

  private final int size;
  private final long firstUid;
  private final long lastUid;

  /** Null until loaded. Threads may race to set it and the next: both have only final fields. */
  private MessageColumns columns;

  /** Null until it is first asked for. */
  private SegmentSummary summary;

  /** Emptied after the columns are set. */
  private volatile Optional<Unloaded> unloaded;

  MessageSegment(MessageColumns columns) {
    this.size = columns.uids.length;
    this.firstUid = size == 0 ? 0 : columns.uids[0];
    this.lastUid = size == 0 ? 0 : columns.uids[size - 1];
    this.columns = columns;
    this.unloaded = Optional.empty();
  }

  MessageSegment(SegmentSummary summary, SegmentLoader loader, int number) {
    this.size = summary.messages();
    this.firstUid = summary.firstUid();
    this.lastUid = summary.lastUid();
    this.summary = summary;
    this.unloaded = Optional.of(new Unloaded(loader, number));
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
    int n = size + messages.size();
    if (n > CAPACITY) {
      throw new IllegalArgumentException(
          "a segment holds at most " + CAPACITY + " messages, not " + n);
    }
    return new MessageSegment(columns().append(messages));
  }

  /** This segment with the flags and modseqs of these rows, which are all here. */
  MessageSegment withFlags(List<Message> rows) {
    return new MessageSegment(columns().withFlags(rows));
  }

  /** This segment without these UIDs: itself if it has none of them, empty if it has no other. */
  Optional<MessageSegment> without(UidSet uids) {
    if (!uids.intersects(firstUid, lastUid)) {
      return Optional.of(this);
    }
    MessageColumns kept = columns().without(uids);
    if (kept.uids.length == size) {
      return Optional.of(this);
    }
    return kept.uids.length == 0 ? Optional.empty() : Optional.of(new MessageSegment(kept));
  }

  /** Messages in it, at least 1. Never blocks. */
  public int size() {
    return size;
  }

  /** The lowest UID. Never blocks. */
  public long firstUid() {
    return firstUid;
  }

  /** The highest UID. Never blocks. */
  public long lastUid() {
    return lastUid;
  }

  /** Whether it has UIDs both below this one and not below it. Never blocks. */
  public boolean isDividedAt(long uid) {
    return firstUid < uid && uid <= lastUid;
  }

  /** Its counters. Never blocks. */
  public SegmentSummary summary() {
    SegmentSummary known = summary;
    if (known == null) {
      known = columns().summarize();
      summary = known;
    }
    return known;
  }

  /** Whether its messages can be read without blocking. */
  public boolean isLoaded() {
    return unloaded.isEmpty();
  }

  /** Loads its messages unless they are loaded. Blocks. */
  public void loadNow() {
    Optional<Unloaded> pending = unloaded;
    if (pending.isEmpty()) {
      return;
    }
    MessageSegment read = pending.get().loader().read(pending.get().number());
    if (read.size != size || read.firstUid != firstUid || read.lastUid != lastUid) {
      throw new IllegalStateException(
          "the segment of UIDs " + firstUid + ":" + lastUid + " does not match its summary");
    }
    columns = read.columns();
    unloaded = Optional.empty();
  }

  /** Empty if it is loaded. */
  Optional<SegmentLoader> loader() {
    return unloaded.map(Unloaded::loader);
  }

  private MessageColumns columns() {
    MessageColumns known = columns;
    if (known == null) {
      loadNow();
      known = columns;
    }
    return known;
  }

  /** The message at {@code index}, from 0. */
  public Message get(int index) {
    return new Message(
        uid(index),
        flags(index),
        keywords(index),
        modseq(index),
        sizeOf(index),
        internalDate(index),
        content(index),
        saveDate(index));
  }

  /** The UID at {@code index}. */
  public long uid(int index) {
    return columns().uids[index];
  }

  /** The system flags at {@code index}. */
  public long flags(int index) {
    return columns().flags[index];
  }

  /** The keywords at {@code index}. */
  public Keywords keywords(int index) {
    return columns().keywords.get(index);
  }

  /** About how much memory the different sets of keywords here take. Never blocks. */
  int keywordBytes() {
    return isLoaded() ? columns().keywords.weightInBytes() : summary().keywordBytes();
  }

  /** The modseq at {@code index}. */
  public long modseq(int index) {
    return columns().modseqs[index];
  }

  /** The size of the message at {@code index}, in bytes. */
  long sizeOf(int index) {
    return columns().sizes[index];
  }

  Instant internalDate(int index) {
    return Instant.ofEpochSecond(columns().dates[index]);
  }

  Instant saveDate(int index) {
    int[] saveDates = columns().saveDates;
    return index < saveDates.length && saveDates[index] != 0
        ? Instant.ofEpochSecond(Integer.toUnsignedLong(saveDates[index]))
        : internalDate(index);
  }

  ContentId content(int index) {
    long[] contents = columns().contents;
    return new ContentId(contents[2 * index], contents[2 * index + 1]);
  }

  /**
   * The index of a UID; negative when it is not here, as {@link Arrays#binarySearch(long[], long)}.
   */
  public int indexOf(long uid) {
    return Arrays.binarySearch(columns().uids, uid);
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
    long[] uids = columns().uids;
    return uids[last] - uids[from] == last - from;
  }
}
