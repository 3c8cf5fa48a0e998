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
  private final long mostBytes;
  private final Map<ContentId, SmallContent> byItem = new LinkedHashMap<>();
  private long bytes;

  /**
   * @param mostBytes of all contents together
   */
  RecentContentCache(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  void keep(QueueItem item, SmallContent content) {
    if (content.bytes().size() > mostBytes || byItem.putIfAbsent(item.id(), content) != null) {
      return;
    }
    bytes += content.bytes().size();
    Iterator<SmallContent> oldest = byItem.values().iterator();
    while (bytes > mostBytes) {
      bytes -= oldest.next().bytes().size();
      oldest.remove();
    }
  }

  /** The content of an item, once. */
  Optional<SmallContent> take(QueueItem item) {
    Optional<SmallContent> content = Optional.ofNullable(byItem.remove(item.id()));
    content.ifPresent(taken -> bytes -= taken.bytes().size());
    return content;
  }
}
