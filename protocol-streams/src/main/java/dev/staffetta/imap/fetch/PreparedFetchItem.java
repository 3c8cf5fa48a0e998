package dev.staffetta.imap.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A FETCH item, prepared once and then written for each message of the request.
 *
 * @param label the text before the item's value in a response, including the space that separates
 *     it from the previous item
 * @param shown selects the message bytes that the item returns; empty if it returns none
 */
record PreparedFetchItem(FetchItem item, String label, Optional<FetchContentSelector> shown) {
  /** Prepares the items of a request, in response order. */
  static List<PreparedFetchItem> of(List<? extends FetchItem> items) {
    List<PreparedFetchItem> requested = new ArrayList<>(items.size());
    for (FetchItem item : items) {
      String label = (requested.isEmpty() ? "" : " ") + item + " ";
      requested.add(new PreparedFetchItem(item, label, item.contentSelector()));
    }
    return requested;
  }

  /** Whether this item needs the message's summary. */
  boolean needsSummary() {
    return shown
        .map(FetchContentSelector::needsSummary)
        .orElse(!item.isFromTable() && item != FetchItem.Attribute.THREADID);
  }
}
