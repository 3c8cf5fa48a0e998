package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailQueryFilter;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.EmailSearchQuery.Window;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.EmailIndex.QueryResult;
import java.util.List;

/**
 * The complete, ordered result of a query. A client that scrolls through a list requests one window
 * after another, so an index caches the last result. Only the order is stored; the rows belong to
 * the index.
 *
 * @param mails the snapshot that was queried
 */
record CachedQueryResult(AccountEmailSnapshot mails, EmailSearchQuery query, List<EmailRow> rows) {
  /** The cache content before the first query. */
  static final CachedQueryResult EMPTY =
      new CachedQueryResult(
          AccountEmailSnapshot.EMPTY,
          new EmailSearchQuery(EmailQueryFilter.MATCH_ALL, List.of(), false),
          List.of());

  static CachedQueryResult of(
      AccountEmailSnapshot mails, EmailSearchQuery query, List<VisibleEmail> found) {
    return new CachedQueryResult(mails, query, found.stream().map(VisibleEmail::row).toList());
  }

  /** Whether this result is for the same snapshot and query. */
  boolean isValidFor(AccountEmailSnapshot snapshot, EmailSearchQuery requested) {
    return mails == snapshot && query.equals(requested);
  }

  QueryResult slice(Window window) {
    long from = window.position();
    if (window.anchor().isPresent()) {
      int anchor = indexOf(window.anchor().get());
      if (anchor < 0) {
        throw new Refusal(Refusal.Code.CANNOT, "the anchor is not among the results");
      }
      from = Math.max(0, anchor + window.offset());
    } else if (from < 0) {
      from = Math.max(0, rows.size() + from);
    }
    List<ContentId> part = rows.stream().skip(from).limit(window.most()).map(EmailRow::id).toList();
    return new QueryResult(mails.state(), from, rows.size(), part);
  }

  private int indexOf(ContentId id) {
    for (int i = 0; i < rows.size(); i++) {
      if (rows.get(i).compareTo(id) == 0) {
        return i;
      }
    }
    return -1;
  }
}
