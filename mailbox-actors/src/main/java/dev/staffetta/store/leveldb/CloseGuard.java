package dev.staffetta.store.leveldb;

import java.util.Optional;

/**
 * Counts the users of a resource, so that it is closed only after the last has left. Native LevelDB
 * crashes the process if it is used after being closed.
 */
final class CloseGuard {
  private int userCount;
  private boolean closed;

  /** The action to run when the last user leaves. Guarded by this, like the other fields. */
  private Optional<Runnable> pendingCloseAction = Optional.empty();

  /** Registers a user; every call needs one {@link #leave}. */
  synchronized void enter() {
    requireOpen();
    userCount++;
  }

  /** Throws {@link ClosedReplicaException} once closing has begun. */
  synchronized void requireOpen() {
    if (closed) {
      throw new ClosedReplicaException("the partition is closed");
    }
  }

  void leave() {
    Optional<Runnable> dueAction;
    synchronized (this) {
      userCount--;
      dueAction = takeCloseActionIfUnused();
    }
    dueAction.ifPresent(Runnable::run);
  }

  /**
   * Rejects new users from now on.
   *
   * @param closeAction runs when no user is left: immediately, or on the thread of the last one to
   *     leave
   */
  void close(Runnable closeAction) {
    Optional<Runnable> dueAction;
    synchronized (this) {
      closed = true;
      pendingCloseAction = Optional.of(closeAction);
      dueAction = takeCloseActionIfUnused();
    }
    dueAction.ifPresent(Runnable::run);
  }

  private Optional<Runnable> takeCloseActionIfUnused() {
    if (userCount > 0) {
      return Optional.empty();
    }
    Optional<Runnable> dueAction = pendingCloseAction;
    pendingCloseAction = Optional.empty();
    return dueAction;
  }
}
