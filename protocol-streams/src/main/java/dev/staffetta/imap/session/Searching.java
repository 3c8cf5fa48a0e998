package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.grammar.SearchOptions;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.UidSet;
import java.util.function.BiConsumer;

/** Handles SEARCH and UID SEARCH (RFC 3501 6.4.4, RFC 4731). */
final class Searching {
  private Searching() {}

  static void begin(Turn turn, Command.Search command) {
    if (command.hasCharset() && turn.state().hasEnabled(Extension.UTF8)) {
      charsetIsKnown(turn);
      return;
    }
    // RFC 9051 6.4.4: the SEARCH response is no more, and who says no RETURN wants ALL.
    boolean isPlain = !command.options().isExtended();
    SearchOptions options =
        isPlain && turn.state().isRev2() ? SearchOptions.ALL : command.options();
    whenReady(
        turn,
        command.key(),
        (t, request) ->
            t.ask(
                new Effect.Search(request),
                (after, uids) -> {
                  MessageTable table = request.table();
                  new FoundMessages(table, table.sequenceNumbers(uids), command.byUid())
                      .say(after, "SEARCH", options, asksModseq(command.key()));
                  after.ok("SEARCH completed");
                },
                (after, refusal) -> refused(after, options, refusal)));
  }

  /** RFC 6855 3: who enabled UTF-8 searches in it, and names no charset. */
  static void charsetIsKnown(Turn turn) {
    turn.bad("With UTF8=ACCEPT all searches are in UTF-8, and SEARCH names no charset");
  }

  /** A search that fails saves that nothing was found (RFC 5182 2.1). */
  static void refused(Turn turn, SearchOptions options, Refusal refusal) {
    if (options.isSaved()) {
      turn.select(turn.selection().save(UidSet.EMPTY));
    }
    turn.no(refusal);
  }

  /** Goes on with what is to be searched, in the client's view of the mailbox as it is then. */
  static void whenReady(Turn turn, SearchKey key, BiConsumer<Turn, SearchRequest> then) {
    if (asksModseq(key)) {
      turn.enable(Extension.CONDSTORE);
    }
    turn.whenSure(
        t -> {
          t.tellKeepingNumbers();
          MessageTable numbered = t.selection().told();
          t.tellExpunges();
          Selection selection = t.selection();
          MessageTable table = selection.toldWithCurrentFlags();
          then.accept(
              t,
              new SearchRequest(
                  t.account(),
                  table,
                  table.size() == numbered.size() ? table : numbered,
                  selection.recent(),
                  selection.saved(),
                  key,
                  t.now()));
        });
  }

  /** Whether a key names MODSEQ: then the answer tells one too (RFC 7162 3.1.6). */
  static boolean asksModseq(SearchKey key) {
    return SearchKey.simple(key).stream().anyMatch(SearchKey.Modseq.class::isInstance);
  }
}
