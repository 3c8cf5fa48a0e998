package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.model.MessageTable;

/** Handles SORT and THREAD and their UID forms (RFC 5256 3). */
final class SortThreadHandler {
  private SortThreadHandler() {}

  static void sort(ImapStepBuilder step, ImapCommand.Sort command) {
    SearchHandler.whenReady(
        step,
        command.key(),
        (t, request) ->
            t.ask(
                new ImapEffect.Sort(request, command.order()),
                (after, numbers) -> {
                  new SearchResultWriter(
                          request.table(),
                          numbers.stream().mapToInt(Integer::intValue),
                          command.byUid())
                      .send(
                          after,
                          "SORT",
                          command.options(),
                          SearchHandler.usesModseq(command.key()));
                  after.ok("SORT completed");
                },
                (after, refusal) -> SearchHandler.onRefused(after, command.options(), refusal)));
  }

  static void thread(ImapStepBuilder step, ImapCommand.Threads command) {
    SearchHandler.whenReady(
        step,
        command.key(),
        (t, request) ->
            t.ask(
                new ImapEffect.Threads(request, command.algorithm()),
                (after, threads) -> {
                  MessageTable table = request.table();
                  StringBuilder line = new StringBuilder("* THREAD");
                  line.append(threads.isEmpty() ? "" : " ");
                  threads.forEach(
                      root -> root.write(line, n -> command.byUid() ? table.uid(n) : n));
                  after.send(line.toString());
                  after.ok("THREAD completed");
                }));
  }
}
