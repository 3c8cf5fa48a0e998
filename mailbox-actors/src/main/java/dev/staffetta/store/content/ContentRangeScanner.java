package dev.staffetta.store.content;

import dev.staffetta.model.ContentId;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads the same kind of key for many contents of a mailbox. Contents that arrived consecutively
 * are adjacent, and a step of a scan costs a fraction of a lookup by key.
 */
final class ContentRangeScanner {
  /** So many others more than wanted ones may be met before the scan is given up. */
  private static final int MAX_EXCESS_KEYS = 8;

  private final ReplicaReader reader;
  private final Function<ContentId, byte[]> key;
  private final Map<ContentId, byte[]> found = new HashMap<>();

  /** Whether all that there is was found, so that nothing needs to be searched for. */
  private boolean isAllFound;

  private ContentRangeScanner(ReplicaReader reader, Function<ContentId, byte[]> key) {
    this.reader = reader;
    this.key = key;
  }

  /** All are searched for by their keys. */
  static ContentRangeScanner unread(ReplicaReader reader, Function<ContentId, byte[]> key) {
    return new ContentRangeScanner(reader, key);
  }

  /**
   * Reads those that one scan finds cheaply. Blocks on the disk.
   *
   * @param key of a content, in whose order the contents are
   */
  static ContentRangeScanner read(
      ReplicaReader reader, List<ContentId> contents, Function<ContentId, byte[]> key) {
    ContentRangeScanner neighbours = new ContentRangeScanner(reader, key);
    if (contents.size() > 1) {
      neighbours.scan(contents);
    }
    return neighbours;
  }

  private void scan(List<ContentId> contents) {
    Set<ContentId> wanted = new HashSet<>(contents);
    KeyRange range =
        new KeyRange(
            key.apply(Collections.min(contents)),
            KeyRange.beginningWith(key.apply(Collections.max(contents))).to());
    int unwanted = 0;
    try (KeyValueScan scan = reader.scan(range)) {
      while (unwanted < found.size() + MAX_EXCESS_KEYS && scan.hasNext()) {
        KeyValueScan.Pair pair = scan.next();
        ContentId content = StoreKeys.contentOf(pair.key());
        if (wanted.contains(content) && Arrays.equals(pair.key(), key.apply(content))) {
          found.put(content, pair.value());
        } else {
          unwanted++;
        }
      }
      isAllFound = !scan.hasNext();
    }
  }

  /** What is kept for one of the contents that were to be read. May block on the disk. */
  Optional<byte[]> get(ContentId content) {
    byte[] value = found.get(content);
    return value != null || isAllFound
        ? Optional.ofNullable(value)
        : reader.get(key.apply(content));
  }
}
