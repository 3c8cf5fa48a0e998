package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.Command;
import dev.staffetta.ports.MessageTable;

/** Handles SORT and THREAD and their UID forms (RFC 5256 3). */
final class Sorting {
  private Sorting() {}

  static void sort(Turn turn, Command.Sort command) {
    Searching.whenReady(
        turn,
        command.key(),
        (t, request) ->
            t.ask(
                new Effect.Sort(request, command.order()),
                (after, numbers) -> {
                  new FoundMessages(
                          request.table(),
                          numbers.stream().mapToInt(Integer::intValue),
                          command.byUid())
                      .say(after, "SORT", command.options(), Searching.asksModseq(command.key()));
                  after.ok("SORT completed");
                },
                (after, refusal) -> Searching.refused(after, command.options(), refusal)));
  }

  static void thread(Turn turn, Command.Threads command) {
    Searching.whenReady(
        turn,
        command.key(),
        (t, request) ->
            t.ask(
                new Effect.Threads(request, command.algorithm()),
                (after, conversations) -> {
                  MessageTable table = request.table();
                  StringBuilder line = new StringBuilder("* THREAD");
                  line.append(conversations.isEmpty() ? "" : " ");
                  conversations.forEach(
                      one -> one.write(line, n -> command.byUid() ? table.uid(n) : n));
                  after.say(line.toString());
                  after.ok("THREAD completed");
                }));
  }
}
