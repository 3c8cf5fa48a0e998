package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FlagRights;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.Rights;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Handles STORE and UID STORE (RFC 3501 6.4.6). */
final class StoreFlagsHandler {
  private StoreFlagsHandler() {}

  static void begin(ImapStepBuilder turn, ImapCommand.Store command) {
    if (turn.selection().isReadOnly() || !isPermitted(turn.selection().rights(), command)) {
      RightsCheck.refuseChange(turn, FlagRights.neededFor(command.flags()));
      return;
    }
    if (!areShort(command.flags())) {
      turn.no(
          ImapResponseCode.LIMIT, "A keyword may have at most " + Keywords.MAX_LENGTH + " octets");
      return;
    }
    if (command.unchangedSince().isPresent()) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    SequenceSetResolver.awaitForUpdate(
        turn,
        command.byUid(),
        command.messages(),
        t ->
            SequenceSetResolver.uids(t, command.byUid(), command.messages())
                .ifPresent(uids -> store(t, command, uids)));
  }

  /** RFC 4314 4: a STORE does not fail if at least one of its flags may be changed. */
  private static boolean isPermitted(Rights rights, ImapCommand.Store command) {
    return rights.hasAny(
        command.mode() == StoreMode.REPLACE
            ? FlagRights.ALL
            : FlagRights.neededFor(command.flags()));
  }

  private static void store(ImapStepBuilder turn, ImapCommand.Store command, UidSet uids) {
    if (uids.isEmpty()) {
      turn.ok("STORE completed");
      return;
    }
    SelectedMailbox selection = turn.selection();
    Set<String> flags = FlagRights.permitted(selection.rights(), command.flags());
    if (command.mode() == StoreMode.REPLACE && !selection.rights().has(FlagRights.ALL)) {
      replacePermitted(turn, command, uids, flags);
      return;
    }
    turn.ask(
        new ImapEffect.Store(selection.id(), uids, command.mode(), flags, command.unchangedSince()),
        (t, stored) ->
            t.afterViewAt(stored.modseq(), u -> stored(u, command, uids, stored.modified())));
  }

  /** Removes the permitted flags that are not named and adds the named ones; all others stay. */
  private static void replacePermitted(
      ImapStepBuilder turn, ImapCommand.Store command, UidSet uids, Set<String> named) {
    SelectedMailbox selection = turn.selection();
    List<String> all = new ArrayList<>(SystemFlags.SYSTEM_NAMES);
    all.addAll(selection.current().keywords());
    Set<String> unnamed = FlagRights.permitted(selection.rights(), all);
    unnamed.removeAll(named);
    turn.ask(
        new ImapEffect.Store(
            selection.id(), uids, StoreMode.REMOVE, unnamed, command.unchangedSince()),
        (t, removed) -> {
          UidSet rest =
              UidSet.ofAscending(uids.stream().filter(u -> !removed.modified().contains(u)));
          t.ask(
              new ImapEffect.Store(selection.id(), rest, StoreMode.ADD, named, Optional.empty()),
              (u, added) ->
                  u.afterViewAt(added.modseq(), v -> stored(v, command, uids, removed.modified())));
        });
  }

  /**
   * The flags were changed.
   *
   * @param modified but not of these, which had changed since (RFC 7162 3.1.3)
   */
  private static void stored(
      ImapStepBuilder turn, ImapCommand.Store command, UidSet uids, UidSet modified) {
    UidSet existing = turn.selection().current().messages().existing(uids);
    UidSet changed = UidSet.ofAscending(existing.stream().filter(u -> !modified.contains(u)));
    if (command.silent()) {
      turn.select(turn.selection().withAssumedFlags(changed, command.mode(), command.flags()));
      if (turn.state().hasEnabled(ImapExtension.CONDSTORE)) {
        boolean withUid = command.byUid() || turn.state().includesUidInUpdates();
        turn.send(
            MailboxUpdates.modseqs(turn.selection(), changed, withUid, turn.state().isUidOnly()));
      }
    } else {
      turn.sendUpdates(changed);
    }
    if (!modified.isEmpty()) {
      IntStream numbers = turn.selection().told().sequenceNumbers(modified);
      UidSet named = command.byUid() ? modified : UidSet.ofAscending(numbers.asLongStream());
      turn.ok(
          new ImapResponseCode("MODIFIED " + named), "Conditional STORE skipped modified messages");
      return;
    }
    // RFC 5530 3: some were expunged meanwhile, of which the client was not told yet.
    boolean areAllThere = existing.size() == uids.size();
    turn.ok(
        areAllThere ? ImapResponseCode.NONE : ImapResponseCode.EXPUNGEISSUED, "STORE completed");
  }

  /** Whether no flag's name is beyond the limit. */
  private static boolean areShort(Set<String> flags) {
    return flags.stream().allMatch(flag -> flag.length() <= Keywords.MAX_LENGTH);
  }
}
