package dev.staffetta.admin.account;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Reads a list of accounts as one {@link AccountCsvParser.Row} for each line. A row that spans
 * several lines is returned for its first, and the others are ignored rows.
 *
 * <p>Not thread-safe.
 */
final class AccountCsvReader {
  private static final int MAX_LINES_PER_ROW = 100;

  private final Iterator<String> lines;
  private final AccountCsvParser parser;
  private final Deque<String> lookahead = new ArrayDeque<>();
  private long nextLine;
  private int continuationLines;

  /**
   * Creates a reader for lines that start at {@code firstLine} of their file. A header is
   * recognized only if that is line 1.
   */
  AccountCsvReader(Iterator<String> lines, long firstLine, boolean isPasswordOptional) {
    this(
        lines,
        firstLine,
        new AccountCsvParser(firstLine == 1, isPasswordOptional, Optional.empty()));
  }

  AccountCsvReader(Iterator<String> lines, long firstLine, AccountCsvParser parser) {
    this.lines = lines;
    this.parser = parser;
    this.nextLine = firstLine;
  }

  List<String> unknownColumns() {
    return parser.unknownColumns();
  }

  boolean hasHeader() {
    return parser.hasHeader();
  }

  boolean hasNext() {
    return continuationLines > 0 || !lookahead.isEmpty() || lines.hasNext();
  }

  /** The number of the line that {@link #next} reads. */
  long nextLine() {
    return nextLine;
  }

  AccountCsvParser.Row next() {
    long number = nextLine++;
    if (continuationLines > 0) {
      continuationLines--;
      return new AccountCsvParser.Row.Ignored();
    }
    while (lookahead.size() < MAX_LINES_PER_ROW && lines.hasNext()) {
      lookahead.add(lines.next());
    }
    int count = parser.countLinesOfRow(lookahead);
    continuationLines = count - 1;
    StringJoiner row = new StringJoiner("\n");
    for (int i = 0; i < count; i++) {
      row.add(lookahead.remove());
    }
    return parser.read(row.toString(), number);
  }
}
