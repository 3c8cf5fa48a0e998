package dev.staffetta.imap.sort;

/**
 * One criterion of a SORT (RFC 5256 3).
 *
 * @param isReversed highest first; messages that are the same stay in the mailbox's order
 */
public record SortKey(Criterion by, boolean isReversed) {
  /** What is compared. */
  public enum Criterion {
    /** The internal date, with its time. */
    ARRIVAL,
    /** The local part of the first address; likewise FROM and TO. */
    CC,
    /** When it was sent, or if it does not tell, the internal date. */
    DATE,
    /** What a client shows of the first address: the name, or else the address (RFC 5957). */
    DISPLAYFROM,
    /** The same of the first recipient. */
    DISPLAYTO,
    FROM,
    /** In octets. */
    SIZE,
    /** The base subject: without "Re:" and the like. */
    SUBJECT,
    TO
  }
}
