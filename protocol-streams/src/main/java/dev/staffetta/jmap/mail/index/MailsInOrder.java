package dev.staffetta.jmap.mail.index;

import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailFilter;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.MailQuery.Window;
import dev.staffetta.ports.Mails.Found;
import dev.staffetta.ports.Refusal;
import java.util.List;

/**
 * The complete, ordered result of a query. A client that scrolls through a list requests one window
 * after another, so an index caches the last result. Only the order is stored; the rows belong to
 * the index.
 *
 * @param mails among which they were found
 */
record MailsInOrder(AccountMails mails, MailQuery query, List<MailRow> rows) {
  /** Before anybody has asked. */
  static final MailsInOrder NOTHING =
      new MailsInOrder(
          AccountMails.NOTHING, new MailQuery(MailFilter.EVERY, List.of(), false), List.of());

  static MailsInOrder of(AccountMails mails, MailQuery query, List<SeenMail> found) {
    return new MailsInOrder(mails, query, found.stream().map(SeenMail::row).toList());
  }

  /** Whether a query finds the same once more. */
  boolean answers(AccountMails now, MailQuery asked) {
    return mails == now && query.equals(asked);
  }

  Found part(Window window) {
    long from = window.position();
    if (window.anchor().isPresent()) {
      int anchor = indexOf(window.anchor().get());
      if (anchor < 0) {
        throw new Refusal(Refusal.Code.CANNOT, "the anchor is not in the list");
      }
      from = Math.max(0, anchor + window.offset());
    } else if (from < 0) {
      from = Math.max(0, rows.size() + from);
    }
    List<ContentId> part = rows.stream().skip(from).limit(window.most()).map(MailRow::id).toList();
    return new Found(mails.state(), from, rows.size(), part);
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
