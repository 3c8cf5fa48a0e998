package dev.staffetta.jmap.mail.index;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Maps {@link ThreadKeys} to threads while one batch of emails is assigned. Not thread-safe. */
final class ThreadLinkTable {
  private final Function<Long, Optional<Long>> indexed;
  private final Map<Long, Long> added = new HashMap<>();

  /**
   * Creates a table.
   *
   * @param indexed looks a key up among the emails of earlier batches
   */
  ThreadLinkTable(Function<Long, Optional<Long>> indexed) {
    this.indexed = indexed;
  }

  Optional<Long> find(long key) {
    return indexed.apply(key).or(() -> Optional.ofNullable(added.get(key)));
  }

  /** Maps a key to a thread, unless the key is already mapped. */
  void putIfAbsent(long key, long thread) {
    added.putIfAbsent(key, thread);
  }
}
