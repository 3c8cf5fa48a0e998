package dev.staffetta.store.leveldb;

import java.util.Optional;

/**
 * Counts the users of a resource, so that it is closed only after the last has left. Native LevelDB
 * crashes the process if it is used after being closed.
 */
final class CloseGuard {
  private int inside;
  private boolean closed;

  /** What the last one does who leaves. Guarded by this, as the others. */
  private Optional<Runnable> behindLast = Optional.empty();

  /** Lets the caller in; every entry needs one {@link #leave}. */
  synchronized void enter() {
    if (closed) {
      throw new ClosedReplicaException("the partition is closed");
    }
    inside++;
  }

  void leave() {
    Optional<Runnable> last;
    synchronized (this) {
      inside--;
      last = takeBehindLast();
    }
    last.ifPresent(Runnable::run);
  }

  /**
   * Lets nobody in any more.
   *
   * @param then runs when nobody is inside: at once, or on the thread of who leaves last
   */
  void close(Runnable then) {
    Optional<Runnable> last;
    synchronized (this) {
      closed = true;
      behindLast = Optional.of(then);
      last = takeBehindLast();
    }
    last.ifPresent(Runnable::run);
  }

  private Optional<Runnable> takeBehindLast() {
    if (inside > 0) {
      return Optional.empty();
    }
    Optional<Runnable> last = behindLast;
    behindLast = Optional.empty();
    return last;
  }
}
