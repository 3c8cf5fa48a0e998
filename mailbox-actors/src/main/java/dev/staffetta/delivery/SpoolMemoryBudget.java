package dev.staffetta.delivery;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total memory used by the messages in a node's spool. Thread-safe. */
final class SpoolMemoryBudget {
  private final AtomicLong free;

  SpoolMemoryBudget(long bytes) {
    this.free = new AtomicLong(bytes);
  }

  boolean tryAcquire(long bytes) {
    if (free.addAndGet(-bytes) >= 0) {
      return true;
    }
    free.addAndGet(bytes);
    return false;
  }

  void release(long bytes) {
    free.addAndGet(bytes);
  }

  long free() {
    return free.get();
  }
}
