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
record RequestedItem(FetchItem item, String label, Optional<Shown> shown) {
  /** The items of a request, in the order of the answer. */
  static List<RequestedItem> of(List<? extends FetchItem> items) {
    List<RequestedItem> requested = new ArrayList<>(items.size());
    for (FetchItem item : items) {
      String label = (requested.isEmpty() ? "" : " ") + item + " ";
      requested.add(new RequestedItem(item, label, item.shown()));
    }
    return requested;
  }

  /** Whether the message's summary is needed for it. */
  boolean needsSummary() {
    return shown
        .map(Shown::needsSummary)
        .orElse(!item.isFromTable() && item != FetchItem.Attribute.THREADID);
  }
}
