package dev.staffetta.imap.grammar;

import dev.staffetta.imap.SequenceSet;
import java.util.Optional;

/**
 * The parameters of a SELECT or EXAMINE other than the mailbox (RFC 7162 3.1.8, 3.2.5).
 *
 * @param condstore whether modseqs are to be told from now on
 * @param known what the client knows of the mailbox and wants to be brought up to date (QRESYNC)
 */
public record SelectParameters(boolean condstore, Optional<QresyncState> known) {
  /** Nothing. */
  public static final SelectParameters NONE = new SelectParameters(false, Optional.empty());

  /**
   * What a client knows from before.
   *
   * @param modseq all changes up to this one
   * @param uids of messages that it knows; empty: any
   * @param hasSequenceNumbers whether it also said which sequence numbers have which UIDs
   */
  public record QresyncState(
      long uidValidity, long modseq, Optional<SequenceSet> uids, boolean hasSequenceNumbers) {}
}
