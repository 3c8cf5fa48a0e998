package dev.staffetta.store.leveldb;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the LevelDB instances that a store has open. A reader delays an instance's close, and a
 * process can open each only once, so a store is closed only when all of them are.
 */
public final class OpenLevelDbTracker {
  private final Set<LevelDbStore> open = ConcurrentHashMap.newKeySet();

  /** Counts one more, until it is closed. */
  public LevelDbStore track(LevelDbStore opened) {
    open.add(opened);
    var unused = opened.closed().whenComplete((done, failure) -> open.remove(opened));
    return opened;
  }

  /** Waits until each is closed, however long it is read. */
  public void awaitClosed() {
    CompletableFuture.allOf(
            open.stream()
                .map(level -> level.closed().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(notCleanly -> null)
        .join();
  }
}
