package dev.staffetta.imap.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A FETCH item, prepared once and then written for each message of the request.
 *
 * @param label what stands before its value in a response, with the space that divides it from the
 *     item before
 * @param shown the bytes of the message that it shows; empty if it shows none
 */
record PreparedFetchItem(FetchItem item, String label, Optional<FetchContentSelector> shown) {
  /** The items of a request, in the order of the answer. */
  static List<PreparedFetchItem> of(List<? extends FetchItem> items) {
    List<PreparedFetchItem> requested = new ArrayList<>(items.size());
    for (FetchItem item : items) {
      String label = (requested.isEmpty() ? "" : " ") + item + " ";
      requested.add(new PreparedFetchItem(item, label, item.contentSelector()));
    }
    return requested;
  }

  /** Whether the message's summary is needed for it. */
  boolean needsSummary() {
    return shown
        .map(FetchContentSelector::needsSummary)
        .orElse(!item.isFromTable() && item != FetchItem.Attribute.THREADID);
  }
}
