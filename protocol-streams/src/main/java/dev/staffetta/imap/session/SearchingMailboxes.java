package dev.staffetta.imap.session;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.imap.grammar.MailboxSearch;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxView;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.SessionEffect;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Handles ESEARCH (RFC 7377 2): searches mailboxes one after another without selecting them.
 * Mailboxes with matches are reported, with UIDs.
 */
final class SearchingMailboxes {
  private SearchingMailboxes() {}

  /** A mailbox under its name. */
  private record Named(String name, MailboxId id) {}

  static void begin(Turn turn, MailboxSearch search) {
    boolean needsSelection =
        search.places().stream().anyMatch(p -> p.kind() == MailboxSearch.Kind.SELECTED);
    if (needsSelection && turn.state().selection().isEmpty()) {
      turn.bad("Select a mailbox first");
    } else if (!search.isOfSelected() && isForSelected(search)) {
      turn.bad("Sequence numbers and saved results are of the selected mailbox alone");
    } else {
      turn.ask(
          new Effect.ReadTree(turn.account()),
          (t, tree) -> {
            List<Named> mailboxes = mailboxes(t, tree, search.places());
            if (search.isOfSelected()) {
              selected(t, search, mailboxes);
            } else {
              several(t, search, mailboxes);
            }
          });
    }
  }

  /** Whether a search makes sense in the selected mailbox only (RFC 7377 2.1, 2.2). */
  private static boolean isForSelected(MailboxSearch search) {
    return search.options().isSaved()
        || SearchKey.simple(search.key()).stream()
            .anyMatch(key -> key instanceof SearchKey.Numbers || key instanceof SearchKey.Saved);
  }

  private static List<Named> mailboxes(
      Turn turn, FolderTree tree, List<MailboxSearch.Place> places) {
    Optional<MailboxId> selected = turn.state().selection().map(Selection::id);
    List<Named> found = new ArrayList<>();
    List<Set<String>> names =
        places.stream()
            .map(place -> place.names().stream().map(tree::nameOf).collect(Collectors.toSet()))
            .toList();
    tree.folders()
        .forEach(
            (name, folder) -> {
              for (int i = 0; i < places.size() && folder.mailbox().isPresent(); i++) {
                boolean isThere =
                    switch (places.get(i).kind()) {
                      case SELECTED -> folder.mailbox().equals(selected);
                      // Rules deliver wherever they like (RFC 5465 6.2).
                      case INBOXES, PERSONAL -> true;
                      case SUBSCRIBED -> tree.subscriptions().contains(name);
                      case SUBTREE -> isWithin(name, names.get(i), Integer.MAX_VALUE);
                      case SUBTREE_ONE -> isWithin(name, names.get(i), 1);
                      case MAILBOXES -> names.get(i).contains(name);
                    };
                if (isThere) {
                  found.add(new Named(name, folder.mailbox().get()));
                  return;
                }
              }
            });
    return found;
  }

  /** Whether one of the tops is a name, or is above it by no more than so many levels. */
  private static boolean isWithin(String name, Set<String> tops, int levels) {
    String above = name;
    for (int i = 0; !tops.contains(above); i++) {
      int end = above.lastIndexOf(Folders.DELIMITER);
      if (end < 0 || i == levels) {
        return false;
      }
      above = above.substring(0, end);
    }
    return true;
  }

  /** Of the selected mailbox the client's own view is searched. */
  private static void selected(Turn turn, MailboxSearch search, List<Named> mailboxes) {
    Searching.whenReady(
        turn,
        search.key(),
        (t, request) ->
            t.ask(
                new Effect.Search(request),
                (u, uids) -> {
                  long uidValidity = u.selection().current().uidValidity();
                  FoundMessages found = found(request.table(), uids);
                  mailboxes.forEach(m -> say(u, search, m, uidValidity, found));
                  u.ok("ESEARCH completed");
                },
                (u, refusal) -> Searching.refused(u, search.options(), refusal)));
  }

  private static void several(Turn turn, MailboxSearch search, List<Named> mailboxes) {
    if (mailboxes.isEmpty()) {
      turn.ok("ESEARCH completed");
      return;
    }
    Named first = mailboxes.get(0);
    List<Named> others = mailboxes.subList(1, mailboxes.size());
    turn.ask(
        new SearchOne(first.id(), search.key(), turn.now()),
        (t, matching) -> {
          MailboxView view = matching.view();
          say(t, search, first, view.uidValidity(), found(view.messages(), matching.uids()));
          several(t, search, others);
        },
        (t, refusal) -> {
          if (refusal.code() == Refusal.Code.NONEXISTENT) {
            // Deleted since it was looked up.
            several(t, search, others);
          } else {
            t.no(refusal);
          }
        });
  }

  private static FoundMessages found(MessageTable table, UidSet uids) {
    return new FoundMessages(table, table.sequenceNumbers(uids), true);
  }

  private static void say(
      Turn turn, MailboxSearch search, Named mailbox, long uidValidity, FoundMessages found) {
    String where = "MAILBOX " + turn.mailbox(mailbox.name()) + " UIDVALIDITY " + uidValidity;
    found.sayIn(turn, where, search.options(), Searching.asksModseq(search.key()));
  }

  /** Which messages of this mailbox match? */
  private record SearchOne(MailboxId mailbox, SearchKey key, Instant now)
      implements SessionEffect<Surroundings, Matching> {
    @Override
    public CompletionStage<Matching> run(Surroundings surroundings) {
      return surroundings
          .mailboxes()
          .view(mailbox)
          .thenCompose(
              view ->
                  surroundings
                      .search(
                          new SearchRequest(
                              mailbox.account(),
                              view.messages(),
                              view.messages(),
                              RecentMessages.NONE,
                              UidSet.EMPTY,
                              key,
                              now))
                      .thenApply(uids -> new Matching(view, uids)));
    }
  }

  /** Messages of a mailbox, as it was when they were searched. */
  private record Matching(MailboxView view, UidSet uids) {}
}
