package dev.staffetta.imap.sort;

/** A threading algorithm of the THREAD command (RFC 5256 3). */
public enum ThreadAlgorithm {
  /** Groups by subject only: the first message is the root, and the others are its replies. */
  ORDEREDSUBJECT,
  /** Groups by references, then merges threads with the same subject. */
  REFERENCES,
  /**
   * Groups by references only; the thread with the latest arrival comes last
   * (draft-ietf-morg-inthread).
   */
  REFS
}
