package dev.staffetta.imap.session;

import dev.staffetta.model.Keywords;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The difference between a mailbox's message table and the one that a client knows. Segments shared
 * by both tables are skipped, so the cost depends on the amount of change and not on the size of
 * the mailbox.
 */
final class MessageTableDiff {
  private final int[] expungedNumbers;
  private final int[] changedNumbers;
  private final int addedCount;

  private MessageTableDiff(int[] expungedNumbers, int[] changedNumbers, int addedCount) {
    this.expungedNumbers = expungedNumbers;
    this.changedNumbers = changedNumbers;
    this.addedCount = addedCount;
  }

  /** Compares two tables of one mailbox. */
  static MessageTableDiff between(MessageTable known, MessageTable now) {
    return between(known, now, UidSet.EMPTY, true);
  }

  /**
   * Compares two tables, treating some messages as changed in any case.
   *
   * @param forcedUids the UIDs that count as changed
   * @param comparesModseqs whether a new modseq with unchanged flags counts as a change
   */
  static MessageTableDiff between(
      MessageTable known, MessageTable now, UidSet forcedUids, boolean comparesModseqs) {
    if (known == now && forcedUids.isEmpty()) {
      return new MessageTableDiff(new int[0], new int[0], 0);
    }
    IntStream.Builder expungedNumbers = IntStream.builder();
    IntStream.Builder changedNumbers = IntStream.builder();
    RowCursor old = new RowCursor(known);
    RowCursor current = new RowCursor(now);
    while (!old.atEnd() && !current.atEnd()) {
      if (old.skipShared(current, forcedUids)) {
        continue;
      }
      if (old.uid() < current.uid()) {
        expungedNumbers.add(old.sequenceNumber());
        old.next();
      } else if (old.uid() > current.uid()) {
        throw new IllegalStateException("UID " + current.uid() + " came before " + old.uid());
      } else {
        if (old.flags() != current.flags()
            || !old.keywords().equals(current.keywords())
            || (comparesModseqs && old.modseq() != current.modseq())
            || forcedUids.contains(old.uid())) {
          changedNumbers.add(old.sequenceNumber());
        }
        old.next();
        current.next();
      }
    }
    while (!old.atEnd()) {
      expungedNumbers.add(old.sequenceNumber());
      old.next();
    }
    int addedCount = current.atEnd() ? 0 : now.size() - current.sequenceNumber() + 1;
    return new MessageTableDiff(
        expungedNumbers.build().toArray(), changedNumbers.build().toArray(), addedCount);
  }

  /**
   * The ascending sequence numbers, in the known table, of expunged messages. Do not modify the
   * array.
   */
  int[] expunged() {
    return expungedNumbers;
  }

  /**
   * The ascending sequence numbers, in the known table, of messages whose flags changed. Do not
   * modify the array.
   */
  int[] changed() {
    return changedNumbers;
  }

  /** How many messages follow the known table's last. */
  int added() {
    return addedCount;
  }

  /** Walks over a table's rows. Mutable; lives within one call. */
  private static final class RowCursor {
    private final List<MessageSegment> segments;
    private int segmentIndex;
    private int rowIndex;
    private int rowsBeforeSegment;

    RowCursor(MessageTable table) {
      segments = table.segments();
    }

    boolean atEnd() {
      return segmentIndex == segments.size();
    }

    int sequenceNumber() {
      return rowsBeforeSegment + rowIndex + 1;
    }

    long uid() {
      return segments.get(segmentIndex).uid(rowIndex);
    }

    long flags() {
      return segments.get(segmentIndex).flags(rowIndex);
    }

    Keywords keywords() {
      return segments.get(segmentIndex).keywords(rowIndex);
    }

    long modseq() {
      return segments.get(segmentIndex).modseq(rowIndex);
    }

    void next() {
      rowIndex++;
      if (rowIndex == segments.get(segmentIndex).size()) {
        nextSegment();
      }
    }

    /**
     * Skips a shared segment if both cursors are at its start and it has none of the wanted UIDs.
     */
    boolean skipShared(RowCursor other, UidSet wanted) {
      MessageSegment currentSegment = segments.get(segmentIndex);
      if (rowIndex != 0
          || other.rowIndex != 0
          || currentSegment != other.segments.get(other.segmentIndex)
          || wanted.intersects(currentSegment.firstUid(), currentSegment.lastUid())) {
        return false;
      }
      nextSegment();
      other.nextSegment();
      return true;
    }

    private void nextSegment() {
      rowsBeforeSegment += segments.get(segmentIndex).size();
      segmentIndex++;
      rowIndex = 0;
    }
  }
}
