package dev.staffetta.imap.fetch;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MessageTable;
import java.util.List;

/**
 * What one FETCH command asks for, together with the parts of the session's view that the response
 * needs.
 *
 * @param account whose contents
 * @param table what the client knows of the mailbox; sequence numbers are this table's
 * @param sequenceNumbers which messages, ascending, each in the table; not changed afterwards, and
 *     not copied: it may be a view that makes its numbers when they are asked for
 * @param items in the order of the answer; a UID FETCH names {@link FetchItem.Attribute#UID}
 * @param recent which messages show \Recent
 * @param isRev2 whether the client speaks IMAP4rev2
 * @param isUidOnly whether the responses are UIDFETCH (RFC 9586 3.3)
 */
public record FetchRequest(
    AccountId account,
    MessageTable table,
    List<Integer> sequenceNumbers,
    List<FetchItem> items,
    RecentMessages recent,
    boolean isRev2,
    boolean isUidOnly) {
  public FetchRequest {
    items = List.copyOf(items);
    if (items.isEmpty()) {
      throw new IllegalArgumentException("FETCH requires at least one item");
    }
  }

  /** A request of a client that uses sequence numbers. */
  public FetchRequest(
      AccountId account,
      MessageTable table,
      List<Integer> sequenceNumbers,
      List<FetchItem> items,
      RecentMessages recent,
      boolean isRev2) {
    this(account, table, sequenceNumbers, items, recent, isRev2, false);
  }

  /** The same request for other messages. */
  FetchRequest withSequenceNumbers(List<Integer> numbers) {
    return new FetchRequest(account, table, numbers, items, recent, isRev2, isUidOnly);
  }
}
