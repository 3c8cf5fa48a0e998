package dev.staffetta.mailbox;

import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.IdempotencyLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops the results that a mailbox keeps for retries which can no longer come. At their full size
 * they take 400 KB, which every INBOX would reach within months. The newest stay, whatever the
 * clock says.
 */
final class RetryRecords {
  /**
   * Longer than a message stays in the queue by default, and far longer than any retry interval.
   */
  private static final Duration RETENTION = Duration.ofDays(7);

  /** An id with an earlier time, or with one far ahead, is a hash and has no time. */
  private static final ContentId FIRST_TIMED_ID =
      ContentId.firstOf(Instant.parse("2020-01-01T00:00:00Z"));

  private static final Duration MAX_CLOCK_ERROR = Duration.ofDays(365);
  private static final int BYTES_PER_APPEND = 28;
  private static final int BYTES_PER_TRANSFER = 192;
  private static final int BYTES_PER_RANGE = 36;

  private RetryRecords() {}

  static MailboxState withoutExpired(MailboxState state, Instant now) {
    if (state.placed().size() <= 2 * AppendDeduplicationIndex.CHUNK_SIZE
        && state.transfers().entries().size() <= IdempotencyLog.SMALL_CAPACITY) {
      return state;
    }
    ContentId cutoff = ContentId.firstOf(now.minus(RETENTION));
    return state.withRecordedResults(
        state
            .placed()
            .withoutOldChunks(FIRST_TIMED_ID, cutoff, ContentId.firstOf(now.plus(MAX_CLOCK_ERROR))),
        transfers(state, cutoff));
  }

  static long weightInBytes(MailboxState state) {
    long bytes = (long) BYTES_PER_APPEND * state.placed().size();
    for (IdempotencyLog.Entry<TransferResult> entry : state.transfers().entries()) {
      bytes +=
          BYTES_PER_TRANSFER + (long) BYTES_PER_RANGE * entry.answer().source().ranges().size();
    }
    return bytes;
  }

  /**
   * Transfers into the mailbox stay: their source resumes an interrupted move whenever it next
   * starts.
   */
  private static IdempotencyLog<TransferResult> transfers(MailboxState state, ContentId cutoff) {
    List<IdempotencyLog.Entry<TransferResult>> entries =
        new ArrayList<>(state.transfers().entries());
    boolean hasExpired =
        entries
            .subList(0, Math.max(0, entries.size() - IdempotencyLog.SMALL_CAPACITY))
            .removeIf(
                entry ->
                    entry.operation().compareTo(cutoff) < 0
                        && entry.operation().compareTo(FIRST_TIMED_ID) >= 0
                        && entry.answer().targetUidValidity() != state.visibleUidValidity());
    return hasExpired
        ? new IdempotencyLog<>(state.transfers().capacity(), entries)
        : state.transfers();
  }
}
