package dev.staffetta.imap.grammar;

/** A data item that STATUS can report about a mailbox; its text is the one used in the command. */
public enum StatusItem {
  MESSAGES,
  /** RFC 3501 6.3.10. */
  RECENT,
  UIDNEXT,
  UIDVALIDITY,
  UNSEEN,
  /** RFC 9051 6.3.11. */
  DELETED,
  /** What EXPUNGE would free, in octets (RFC 9208 4.1.4). */
  DELETED_STORAGE,
  /** RFC 7162 3.1.7. */
  HIGHESTMODSEQ,
  /** The sum of all sizes, in octets (RFC 8438). */
  SIZE,
  /** The largest message that APPEND accepts, in octets (RFC 7889). */
  APPENDLIMIT,
  /** RFC 8474 4.3. */
  MAILBOXID;

  @Override
  public String toString() {
    return name().replace('_', '-');
  }
}
