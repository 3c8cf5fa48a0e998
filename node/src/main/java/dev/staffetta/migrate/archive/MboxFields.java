package dev.staffetta.migrate.archive;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The header fields by which an mbox holds flags, as UW IMAP, Dovecot and mutt write them. */
public final class MboxFields {
  /**
   * The first field of an exported message. It counts the status fields after it, so that an import
   * can tell them from fields of the same names that the message had.
   */
  public static final String COUNT = "X-Staffetta-Fields";

  /** The flags of {@code X-Status} by letter. {@code Status} has R for {@code \Seen}. */
  public static final SortedMap<Character, String> X_STATUS =
      Collections.unmodifiableSortedMap(
          new TreeMap<>(
              Map.of('A', "\\Answered", 'D', "\\Deleted", 'F', "\\Flagged", 'T', "\\Draft")));

  private MboxFields() {}
}
