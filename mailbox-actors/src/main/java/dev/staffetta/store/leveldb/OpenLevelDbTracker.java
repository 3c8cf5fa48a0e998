package dev.staffetta.store.leveldb;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the LevelDB instances that a store has open. A reader delays an instance's close, and a
 * process can open each only once, so a store is closed only when all of them are.
 */
public final class OpenLevelDbTracker {
  private final Set<LevelDbStore> openDatabases = ConcurrentHashMap.newKeySet();

  /** Tracks an instance until it is closed. */
  public LevelDbStore track(LevelDbStore opened) {
    openDatabases.add(opened);
    var unused = opened.closed().whenComplete((done, failure) -> openDatabases.remove(opened));
    return opened;
  }

  /** Waits until every instance is closed, however long its readers take. */
  public void awaitClosed() {
    CompletableFuture.allOf(
            openDatabases.stream()
                .map(database -> database.closed().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(failure -> null)
        .join();
  }
}
