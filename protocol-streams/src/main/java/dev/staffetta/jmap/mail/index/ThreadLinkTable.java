package dev.staffetta.jmap.mail.index;

import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Maps an identifier to the thread of the emails that mention it: 16 bytes per entry, plus as much
 * again kept free. Used by one thread at a time, while the index processes new emails.
 */
final class ThreadLinkTable {
  private static final int MIN_CAPACITY = 64;

  /** Hashes of identifiers; 0 marks a free slot. */
  private long[] keys = new long[MIN_CAPACITY];

  private long[] threadIds = new long[MIN_CAPACITY];
  private int size;

  OptionalLong find(long key) {
    int slot = slot(key);
    return keys[slot] == 0 ? OptionalLong.empty() : OptionalLong.of(threadIds[slot]);
  }

  /** Maps a key to a thread, unless the key is already mapped. */
  void putIfAbsent(long key, long thread) {
    int slot = slot(key);
    if (keys[slot] == 0) {
      keys[slot] = key;
      threadIds[slot] = thread;
      size++;
      if (size * 3 > keys.length * 2) {
        grow();
      }
    }
  }

  private void grow() {
    long[] oldKeys = keys;
    long[] oldThreads = threadIds;
    keys = new long[oldKeys.length * 2];
    threadIds = new long[oldKeys.length * 2];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldKeys[i] != 0) {
        int slot = slot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        threadIds[slot] = oldThreads[i];
      }
    }
  }

  /** The slot that holds a key, or the free slot for it. The keys are already hashes. */
  private int slot(long key) {
    int slot = Long.hashCode(key) & (keys.length - 1);
    while (keys[slot] != 0 && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  long sizeInBytes() {
    return 2L * Long.BYTES * keys.length;
  }

  void clear() {
    Arrays.fill(keys, 0);
    size = 0;
  }
}
