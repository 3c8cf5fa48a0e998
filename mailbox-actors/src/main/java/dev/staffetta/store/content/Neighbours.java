package dev.staffetta.store.content;

import dev.staffetta.ports.ContentId;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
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
final class Neighbours {
  /** So many others more than wanted ones may be met before the scan is given up. */
  private static final int STRANGERS = 8;

  private final Reader reader;
  private final Function<ContentId, byte[]> key;
  private final Map<ContentId, byte[]> found = new HashMap<>();

  /** Whether all that there is was found, so that nothing needs to be searched for. */
  private boolean isAllFound;

  private Neighbours(Reader reader, Function<ContentId, byte[]> key) {
    this.reader = reader;
    this.key = key;
  }

  /** All are searched for by their keys. */
  static Neighbours unread(Reader reader, Function<ContentId, byte[]> key) {
    return new Neighbours(reader, key);
  }

  /**
   * Reads those that one scan finds cheaply. Blocks on the disk.
   *
   * @param key of a content, in whose order the contents are
   */
  static Neighbours read(Reader reader, List<ContentId> contents, Function<ContentId, byte[]> key) {
    Neighbours neighbours = new Neighbours(reader, key);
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
    int strangers = 0;
    try (Scan scan = reader.scan(range)) {
      while (strangers < found.size() + STRANGERS && scan.hasNext()) {
        Scan.Pair pair = scan.next();
        ContentId content = Keys.contentOf(pair.key());
        if (wanted.contains(content) && Arrays.equals(pair.key(), key.apply(content))) {
          found.put(content, pair.value());
        } else {
          strangers++;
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
