package dev.staffetta.imap.sort;

/**
 * One criterion of a SORT (RFC 5256 3).
 *
 * @param isReversed highest first; equal messages stay in mailbox order
 */
public record SortKey(Criterion by, boolean isReversed) {
  /** The property by which messages are compared. */
  public enum Criterion {
    /** The internal date, with its time. */
    ARRIVAL,
    /** The local part of the first Cc address; FROM and TO work likewise. */
    CC,
    /** The sent date or, if the message has none, the internal date. */
    DATE,
    /** The display name of the first From address, or else the address (RFC 5957). */
    DISPLAYFROM,
    /** The display name of the first To address, or else the address. */
    DISPLAYTO,
    FROM,
    /** The message size in octets. */
    SIZE,
    /** The base subject: without "Re:" and the like. */
    SUBJECT,
    TO
  }
}
