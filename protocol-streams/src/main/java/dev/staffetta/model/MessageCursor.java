package dev.staffetta.model;

import java.time.Instant;

/**
 * Reads the rows of a message table without allocating an object for each, for operations over a
 * whole mailbox. Not thread-safe.
 */
public final class MessageCursor implements MessageRow {
  private final MessageTable table;

  /** Where it stands: the segment, how many messages are before that, and the index in it. */
  private MessageSegment segment = MessageSegment.NONE;

  private int before;
  private int index;

  /** A cursor that stands nowhere yet. */
  public MessageCursor(MessageTable table) {
    this.table = table;
  }

  /** Goes to a sequence number, from 1 to the table's size. */
  public void moveTo(int sequenceNumber) {
    index = sequenceNumber - 1 - before;
    if (index < 0 || index >= segment.size()) {
      int number = table.segmentOf(sequenceNumber);
      segment = table.segment(number);
      before = table.countBefore(number);
      index = sequenceNumber - 1 - before;
    }
  }

  @Override
  public long uid() {
    return segment.uid(index);
  }

  @Override
  public long flags() {
    return segment.flags(index);
  }

  @Override
  public Keywords keywords() {
    return segment.keywords(index);
  }

  @Override
  public long modseq() {
    return segment.modseq(index);
  }

  @Override
  public long size() {
    return segment.sizeOf(index);
  }

  @Override
  public Instant internalDate() {
    return segment.internalDate(index);
  }

  @Override
  public ContentId content() {
    return segment.content(index);
  }

  @Override
  public Instant saveDate() {
    return segment.saveDate(index);
  }
}
