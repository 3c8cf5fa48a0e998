package dev.staffetta.backup.restore;

import dev.staffetta.ports.MailboxImports.ImportRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

/**
 * The UID ranges in each batch of a restored folder's import records, so that a request need not
 * read all batches. Batches never change once they are written. Not thread-safe.
 */
final class ImportRecordIndex {
  private final long mark;
  private final List<Batch> batches = new ArrayList<>();

  /**
   * The ranges of one batch.
   *
   * @param savedUids the UIDs that its restored messages have in the backup
   */
  private record Batch(LongSummaryStatistics uids, LongSummaryStatistics savedUids) {}

  /** Restored messages are those that were recorded with this mark. */
  ImportRecordIndex(long mark) {
    this.mark = mark;
  }

  /** The position of the batch to add next. */
  int size() {
    return batches.size();
  }

  void add(List<ImportRecord> batch) {
    batches.add(
        new Batch(
            batch.stream().mapToLong(ImportRecord::uid).summaryStatistics(),
            batch.stream()
                .filter(record -> record.original().fingerprint() == mark)
                .mapToLong(record -> record.original().uid())
                .summaryStatistics()));
  }

  /**
   * The batches, in order, that may have any record of the messages with these UIDs in the backup.
   */
  List<Integer> positionsOf(Collection<Long> savedUids) {
    LongSummaryStatistics wanted = savedUids.stream().mapToLong(uid -> uid).summaryStatistics();
    LongSummaryStatistics uids = new LongSummaryStatistics();
    batches.stream()
        .filter(batch -> overlap(batch.savedUids(), wanted))
        .map(Batch::uids)
        .forEach(uids::combine);
    return IntStream.range(0, size())
        .filter(position -> overlap(batches.get(position).uids(), uids))
        .boxed()
        .toList();
  }

  private static boolean overlap(LongSummaryStatistics one, LongSummaryStatistics other) {
    return one.getMin() <= other.getMax() && other.getMin() <= one.getMax();
  }
}
