package dev.staffetta.imap.grammar;

import dev.staffetta.imap.SequenceSet;
import java.util.Optional;

/**
 * The parameters of a SELECT or EXAMINE other than the mailbox (RFC 7162 3.1.8, 3.2.5).
 *
 * @param condstore whether modseqs are reported from now on
 * @param known the client's cached state, to be brought up to date (QRESYNC)
 */
public record SelectParameters(boolean condstore, Optional<QresyncState> known) {
  /** No parameters. */
  public static final SelectParameters NONE = new SelectParameters(false, Optional.empty());

  /**
   * The client's cached state of a mailbox.
   *
   * @param modseq the client knows all changes up to this modseq
   * @param uids the UIDs that the client knows; empty for all
   * @param matchData a sample of its sequence numbers
   */
  public record QresyncState(
      long uidValidity,
      long modseq,
      Optional<SequenceSet> uids,
      Optional<SequenceMatchData> matchData) {}
}
