package dev.staffetta.imap.session;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Resolves the messages that a command refers to. Numbers are interpreted against the mailbox as
 * the client knew it when it sent the command: a pending EXPUNGE would renumber the remaining
 * messages, so it is reported only after the numbers have been converted to UIDs.
 */
final class SequenceSetResolver {
  private SequenceSetResolver() {}

  /**
   * Goes on once the session knows all messages that a command may name which reads them. Those it
   * knows already it knows for good; only if the set reaches beyond them, as a {@code *} does, is
   * the mailbox asked.
   */
  static void awaitForRead(
      ImapStepBuilder turn, boolean byUid, SequenceSet named, Consumer<ImapStepBuilder> then) {
    awaitForRead(turn, byUid, named.largest(), then);
  }

  /**
   * The same for a command that changes messages: of these a {@code *} is the last that the client
   * was told of, lest it deletes what it has never seen.
   */
  static void awaitForUpdate(
      ImapStepBuilder turn, boolean byUid, SequenceSet named, Consumer<ImapStepBuilder> then) {
    awaitForRead(turn, byUid, named.largestNumber(), then);
  }

  private static void awaitForRead(
      ImapStepBuilder turn, boolean byUid, long largest, Consumer<ImapStepBuilder> then) {
    MessageTable told = turn.selection().told();
    long last = byUid ? (told.isEmpty() ? 0 : told.uid(told.size())) : told.size();
    if (largest > last && !turn.selection().isGone()) {
      turn.whenUpToDate(
          t -> {
            t.sendUpdatesWithoutExpunges();
            then.accept(t);
          });
    } else {
      then.accept(turn);
    }
  }

  /**
   * Their UIDs, all of them in the table that the client knows. By UID a set may name what is not
   * there (RFC 3501 6.4.8). Then the client is told of what was expunged, if the command allows it.
   *
   * @return empty: a sequence number is beyond the mailbox's last (RFC 3501 9, seq-number), and the
   *     command was told so
   */
  static Optional<UidSet> uids(ImapStepBuilder turn, boolean byUid, SequenceSet named) {
    MessageTable told = turn.selection().told();
    if (!byUid && !named.isSaved() && named.exceeds(told)) {
      turn.sendExpunges();
      turn.bad("The mailbox has " + told.size() + " messages");
      return Optional.empty();
    }
    UidSet uids;
    if (named.isSaved()) {
      uids = turn.selection().saved();
    } else if (byUid) {
      uids = named.uids(told);
    } else {
      uids = told.uids(named.resolve(told.size()));
    }
    turn.sendExpunges();
    return Optional.of(turn.selection().told().existing(uids));
  }
}
