package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.EmailIndex.AddedItem;
import dev.staffetta.ports.EmailIndex.QueryDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The changes to a query result that a client holds (RFC 8620 5.6).
 *
 * @param gone the threads of mails that are no more
 * @param matching all that match now in their order, several of a thread too
 */
record QueryResultChanges(
    EmailChangesCalculator changes,
    Map<ContentId, Long> gone,
    EmailSearchQuery query,
    List<VisibleEmail> matching) {
  /**
   * Refused when it is more than {@code most}. Behind {@code upTo} nobody asks, if mails stay in
   * their order: else one from there may have come before it.
   */
  QueryDelta report(Optional<ContentId> upTo, int most) {
    List<VisibleEmail> all =
        query.isCollapsed() ? EmailQueryExecutor.collapseThreads(matching) : matching;
    Set<ContentId> concerned = concerned();
    List<AddedItem> added = new ArrayList<>();
    int end =
        upTo.filter(last -> QueryDependencies.isImmutable(query))
            .map(last -> EmailQueryExecutor.indexOf(all, last))
            .filter(last -> last >= 0)
            .orElse(all.size());
    for (int i = 0; i < all.size() && i <= end; i++) {
      if (concerned.contains(all.get(i).row().id())) {
        added.add(new AddedItem(all.get(i).row().id(), i));
      }
    }
    if (concerned.size() + added.size() > most) {
      throw new Refusal(Refusal.Code.LIMIT, "too many changes: run the query again");
    }
    return new QueryDelta(changes.now().state(), all.size(), new ArrayList<>(concerned), added);
  }

  /**
   * What may have come to the list, left it, or changed its place: what happened to a mail may
   * concern others of its thread, which match with it or stand for it.
   */
  private Set<ContentId> concerned() {
    Set<ContentId> touched = changes.touched();
    Set<ContentId> concerned = new TreeSet<>(touched);
    if (!query.isCollapsed() && !QueryDependencies.dependsOnThreads(query)) {
      return concerned;
    }
    Set<Long> threads = EmailQueryExecutor.threads(changes.now(), touched);
    threads.addAll(gone.values());
    if (QueryDependencies.dependsOnThreads(query)) {
      changes
          .now()
          .rows()
          .forEach(
              row -> {
                if (threads.contains(row.thread())) {
                  concerned.add(row.id());
                }
              });
      return concerned;
    }
    for (VisibleEmail mail : matching) {
      // Of those that nothing happened to only the first can have stood for its thread.
      if (!touched.contains(mail.row().id()) && threads.remove(mail.row().thread())) {
        concerned.add(mail.row().id());
      }
    }
    return concerned;
  }
}
