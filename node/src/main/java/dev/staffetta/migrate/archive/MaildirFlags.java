package dev.staffetta.migrate.archive;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The letters that encode flags in a Maildir file name. */
public final class MaildirFlags {
  /** The system flags by letter, in the order used in file names. */
  public static final SortedMap<Character, String> SYSTEM =
      Collections.unmodifiableSortedMap(
          new TreeMap<>(
              Map.of(
                  'D',
                  "\\Draft",
                  'F',
                  "\\Flagged",
                  'R',
                  "\\Answered",
                  'S',
                  "\\Seen",
                  'T',
                  "\\Deleted")));

  /** The letters a to z stand for the keywords of {@code dovecot-keywords}. */
  public static final int KEYWORD_LETTERS = 26;

  /** Holds the keywords for which no letter is left: lines of a UID and its keywords. */
  public static final String MORE_KEYWORDS_FILE = "staffetta-keywords";

  private MaildirFlags() {}
}
