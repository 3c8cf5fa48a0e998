package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.store.content.SmallContent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the contents of messages that a queue has just accepted: most are sent immediately and
 * need not be read back from the store. Entries that are not taken are evicted by newer ones. Owned
 * by one queue actor and used only on its thread.
 */
final class RecentContentCache {
  private final long maxBytes;
  private final Map<ContentId, SmallContent> contentsByItem = new LinkedHashMap<>();
  private long cachedBytes;

  /**
   * Creates a cache.
   *
   * @param maxBytes the maximum total size of the cached contents
   */
  RecentContentCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void keep(QueueItem item, SmallContent content) {
    if (content.bytes().size() > maxBytes
        || contentsByItem.putIfAbsent(item.id(), content) != null) {
      return;
    }
    cachedBytes += content.bytes().size();
    Iterator<SmallContent> oldest = contentsByItem.values().iterator();
    while (cachedBytes > maxBytes) {
      cachedBytes -= oldest.next().bytes().size();
      oldest.remove();
    }
  }

  /** Removes and returns an item's cached content. */
  Optional<SmallContent> take(QueueItem item) {
    Optional<SmallContent> content = Optional.ofNullable(contentsByItem.remove(item.id()));
    content.ifPresent(taken -> cachedBytes -= taken.bytes().size());
    return content;
  }
}
