package dev.staffetta.imap.sort;

/** A threading algorithm of the THREAD command (RFC 5256 3). */
public enum ThreadAlgorithm {
  /** By the subject alone: the first message, and the others as replies to it. */
  ORDEREDSUBJECT,
  /** By what each message refers to, and by the subject where that leaves it alone. */
  REFERENCES,
  /**
   * By what each message refers to, and nothing else; the thread in which something came last is
   * the last (draft-ietf-morg-inthread).
   */
  REFS
}
