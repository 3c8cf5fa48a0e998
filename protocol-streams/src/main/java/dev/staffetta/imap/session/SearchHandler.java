package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.SearchReturnOptions;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.UidSet;
import java.util.function.BiConsumer;

/** Handles SEARCH and UID SEARCH (RFC 3501 6.4.4, RFC 4731). */
final class SearchHandler {
  private SearchHandler() {}

  static void begin(ImapStepBuilder turn, ImapCommand.Search command) {
    if (command.hasCharset() && turn.state().hasEnabled(ImapExtension.UTF8)) {
      rejectCharset(turn);
      return;
    }
    // RFC 9051 6.4.4: the SEARCH response is no more, and who says no RETURN wants ALL.
    boolean isPlain = !command.options().isExtended();
    SearchReturnOptions options =
        isPlain && turn.state().isRev2() ? SearchReturnOptions.ALL : command.options();
    whenReady(
        turn,
        command.key(),
        (t, request) ->
            t.ask(
                new ImapEffect.Search(request),
                (after, uids) -> {
                  MessageTable table = request.table();
                  new SearchResultWriter(table, table.sequenceNumbers(uids), command.byUid())
                      .send(after, "SEARCH", options, usesModseq(command.key()));
                  after.ok("SEARCH completed");
                },
                (after, refusal) -> onRefused(after, options, refusal)));
  }

  /** RFC 6855 3: who enabled UTF-8 searches in it, and names no charset. */
  static void rejectCharset(ImapStepBuilder turn) {
    turn.bad("SEARCH must not specify a charset after ENABLE UTF8=ACCEPT");
  }

  /** A search that fails saves that nothing was found (RFC 5182 2.1). */
  static void onRefused(ImapStepBuilder turn, SearchReturnOptions options, Refusal refusal) {
    if (options.isSaved()) {
      turn.select(turn.selection().withSavedResult(UidSet.EMPTY));
    }
    turn.no(refusal);
  }

  /** Goes on with what is to be searched, in the client's view of the mailbox as it is then. */
  static void whenReady(
      ImapStepBuilder turn, SearchKey key, BiConsumer<ImapStepBuilder, SearchRequest> then) {
    if (usesModseq(key)) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    turn.whenUpToDate(
        t -> {
          t.sendUpdatesWithoutExpunges();
          MessageTable numbered = t.selection().told();
          t.sendExpunges();
          SelectedMailbox selection = t.selection();
          MessageTable table = selection.knownWithCurrentFlags();
          then.accept(
              t,
              new SearchRequest(
                  selection.id().account(),
                  table,
                  table.size() == numbered.size() ? table : numbered,
                  selection.recent(),
                  selection.saved(),
                  key,
                  t.now()));
        });
  }

  /** Whether a key names MODSEQ: then the answer tells one too (RFC 7162 3.1.6). */
  static boolean usesModseq(SearchKey key) {
    return SearchKey.leafKeys(key).stream().anyMatch(SearchKey.Modseq.class::isInstance);
  }
}
