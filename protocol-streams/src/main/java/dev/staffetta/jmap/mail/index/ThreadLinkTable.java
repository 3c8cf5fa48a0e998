package dev.staffetta.jmap.mail.index;

import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Maps an identifier to the thread of the emails that mention it: 16 bytes per entry, plus as much
 * again kept free. Used by one thread at a time, while the index processes new emails.
 */
final class ThreadLinkTable {
  private static final int MIN_CAPACITY = 64;

  /** Hashes of identifiers; 0: free. */
  private long[] keys = new long[MIN_CAPACITY];

  private long[] threads = new long[MIN_CAPACITY];
  private int size;

  OptionalLong find(long key) {
    int slot = slot(key);
    return keys[slot] == 0 ? OptionalLong.empty() : OptionalLong.of(threads[slot]);
  }

  /** The first who names an identifier decides. */
  void putIfAbsent(long key, long thread) {
    int slot = slot(key);
    if (keys[slot] == 0) {
      keys[slot] = key;
      threads[slot] = thread;
      size++;
      if (size * 3 > keys.length * 2) {
        grow();
      }
    }
  }

  private void grow() {
    long[] oldKeys = keys;
    long[] oldThreads = threads;
    keys = new long[oldKeys.length * 2];
    threads = new long[oldKeys.length * 2];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldKeys[i] != 0) {
        int slot = slot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        threads[slot] = oldThreads[i];
      }
    }
  }

  /** Where a key is, or would be. The keys are hashes already. */
  private int slot(long key) {
    int slot = Long.hashCode(key) & (keys.length - 1);
    while (keys[slot] != 0 && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  void clear() {
    Arrays.fill(keys, 0);
    size = 0;
  }
}
