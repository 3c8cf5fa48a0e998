package dev.staffetta.imap.search;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/**
 * What one SEARCH command asks for, together with the parts of the session's view that the result
 * depends on.
 *
 * @param account whose contents
 * @param table what the client knows of the mailbox
 * @param numbered as the client knew it when it wrote the command: sequence numbers in the key are
 *     this table's
 * @param recent which messages are \Recent
 * @param saved UIDs that the last SEARCH saved
 * @param now when the command came
 * @param threads the messages of the threads that the key names, by their ids
 */
public record SearchRequest(
    AccountId account,
    MessageTable table,
    MessageTable numbered,
    RecentMessages recent,
    UidSet saved,
    SearchKey key,
    Instant now,
    Map<String, Set<ContentId>> threads) {
  /** One that names no threads, or whose threads nobody has looked up yet. */
  public SearchRequest(
      AccountId account,
      MessageTable table,
      MessageTable numbered,
      RecentMessages recent,
      UidSet saved,
      SearchKey key,
      Instant now) {
    this(account, table, numbered, recent, saved, key, now, Map.of());
  }

  /** The same with the messages of threads. */
  public SearchRequest withThreads(Map<String, Set<ContentId>> known) {
    return new SearchRequest(account, table, numbered, recent, saved, key, now, known);
  }
}
