package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Determines without a store lookup that a content has never been offered to a queue, which is true
 * of nearly all.
 *
 * <p>Ids begin with a timestamp, so it is enough to know all offered ids in a range that ends in
 * the future and whose start moves forward. Nothing is claimed about an id outside the range: a
 * wrong clock costs a store lookup, and never causes a message to be queued twice.
 */
final class DuplicateContentFilter {
  /** Many more than are on their way to one queue at a time. */
  static final int MAX_IDS = 1024;

  /** Short beside all times that ids can have, over which the derived ones are spread. */
  static final Duration FUTURE_WINDOW = Duration.ofDays(365);

  private final NavigableSet<ContentId> offered;
  private final ContentId before;
  private ContentId after;

  /** Of the ids between two, of which the queue has these and no others. */
  DuplicateContentFilter(ContentId after, ContentId before, Collection<ContentId> offered) {
    this.after = after;
    this.before = before;
    this.offered = new TreeSet<>(offered);
  }

  /** One that is certain of nothing. */
  static DuplicateContentFilter unknown() {
    ContentId any = new ContentId(0, 0);
    return new DuplicateContentFilter(any, any, List.of());
  }

  /** Whether a content is offered for the first time, for certain. */
  boolean offer(ContentId content) {
    boolean isNew =
        content.compareTo(after) > 0 && content.compareTo(before) < 0 && offered.add(content);
    if (offered.size() > MAX_IDS) {
      after = offered.pollFirst();
    }
    return isNew;
  }
}
