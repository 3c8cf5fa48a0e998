package dev.staffetta.migrate;

import java.util.List;
import java.util.Objects;

/**
 * Hashes by which an account remembers its imports. Only the importer knows what they stand for.
 *
 * @param offset how many marks the account has before these; a lower number only costs time
 */
public record ImportMarks(int offset, List<Long> marks) {
  /** The most marks that one request adds. */
  public static final int MAX_BATCH_SIZE = 1024;

  /** Each restore of the account adds this mark once, since it renumbers the mailboxes. */
  public static final long RESTORED = Long.MIN_VALUE;

  public ImportMarks {
    if (offset < 0 || marks == null || marks.stream().anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException(
          "'offset' must not be negative, and 'marks' must list numbers");
    }
    marks = List.copyOf(marks);
  }
}
