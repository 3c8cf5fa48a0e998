package dev.staffetta.store.keys;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Records which counters of one group are written to a replica, so that a reader of thousands need
 * not read them all again. See {@link ReplicaReader#watch}. Thread-safe.
 */
public final class CounterWatch {
  /** With more changes than this, the reader reads all counters. */
  public static final int MAX_KEYS = 64;

  private final Set<ByteBuffer> written = new HashSet<>();
  private Optional<CounterWatch> successor = Optional.empty();

  /** A counter's group is its key up to the last slash; empty if it has none. */
  public static ByteBuffer groupOf(ByteBuffer key) {
    int end = key.limit();
    while (end > 0 && key.get(end - 1) != '/') {
      end--;
    }
    return key.slice(0, end);
  }

  /**
   * The keys that were written between the start of this watch and of the next. Empty if they are
   * unknown: they are too many, the replica was reopened or replaced, or somebody else has watched
   * the group in between.
   */
  public synchronized Optional<List<byte[]>> writtenUntil(CounterWatch next) {
    return successor.equals(Optional.of(next)) && written.size() <= MAX_KEYS
        ? Optional.of(
            written.stream()
                .map(key -> ByteString.copyFrom(key.duplicate()).toByteArray())
                .toList())
        : Optional.empty();
  }

  /** For the store: the key has been written. */
  public synchronized void record(ByteBuffer key) {
    if (written.size() <= MAX_KEYS) {
      written.add(key);
    }
  }

  /** For the store: from now on, {@code next} records the writes. */
  public synchronized void handOver(CounterWatch next) {
    successor = Optional.of(next);
  }
}
