package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.Keywords;
import dev.staffetta.ports.UidSet;
import java.util.Set;
import java.util.stream.IntStream;

/** Handles STORE and UID STORE (RFC 3501 6.4.6). */
final class Storing {
  private Storing() {}

  static void begin(Turn turn, Command.Store command) {
    Selection selection = turn.selection();
    if (selection.isReadOnly()) {
      turn.no(ResponseCode.READ_ONLY, "The mailbox was opened to be read only");
      return;
    }
    if (!areShort(command.flags())) {
      turn.no(ResponseCode.LIMIT, "A keyword has at most " + Keywords.MAX_LENGTH + " octets");
      return;
    }
    if (command.unchangedSince().isPresent()) {
      turn.enable(Extension.CONDSTORE);
    }
    NamedMessages.whenKnownToChange(
        turn,
        command.byUid(),
        command.messages(),
        t ->
            NamedMessages.uids(t, command.byUid(), command.messages())
                .ifPresent(uids -> store(t, command, uids)));
  }

  private static void store(Turn turn, Command.Store command, UidSet uids) {
    if (uids.isEmpty()) {
      turn.ok("STORE completed");
      return;
    }
    turn.ask(
        new Effect.Store(
            turn.selection().id(), uids, command.mode(), command.flags(), command.unchangedSince()),
        (t, stored) ->
            t.afterViewAt(stored.modseq(), u -> stored(u, command, uids, stored.modified())));
  }

  /**
   * The flags were changed.
   *
   * @param modified but not of these, which had changed since (RFC 7162 3.1.3)
   */
  private static void stored(Turn turn, Command.Store command, UidSet uids, UidSet modified) {
    UidSet existing = turn.selection().current().messages().existing(uids);
    UidSet changed = UidSet.ofAscending(existing.stream().filter(u -> !modified.contains(u)));
    if (command.silent()) {
      turn.select(turn.selection().assume(changed, command.mode(), command.flags()));
      if (turn.state().hasEnabled(Extension.CONDSTORE)) {
        boolean withUid = command.byUid() || turn.state().namesUidUnasked();
        turn.say(Updates.modseqs(turn.selection(), changed, withUid));
      }
    } else {
      turn.tell(changed);
    }
    if (!modified.isEmpty()) {
      IntStream numbers = turn.selection().told().sequenceNumbers(modified);
      UidSet named = command.byUid() ? modified : UidSet.ofAscending(numbers.asLongStream());
      turn.ok(new ResponseCode("MODIFIED " + named), "STORE left alone what had changed");
      return;
    }
    // RFC 5530 3: some were expunged meanwhile, of which the client was not told yet.
    boolean areAllThere = existing.size() == uids.size();
    turn.ok(areAllThere ? ResponseCode.NONE : ResponseCode.EXPUNGEISSUED, "STORE completed");
  }

  /** Whether no flag's name is beyond the limit. */
  private static boolean areShort(Set<String> flags) {
    return flags.stream().allMatch(flag -> flag.length() <= Keywords.MAX_LENGTH);
  }
}
