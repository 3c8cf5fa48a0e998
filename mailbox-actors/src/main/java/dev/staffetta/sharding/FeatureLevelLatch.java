package dev.staffetta.sharding;

import com.google.common.primitives.Ints;
import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.store.Store;
import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the cluster's feature level, which only rises, for {@link RollingUpgradeGate}. It
 * reaches {@link #LAST_AUTOMATIC_LEVEL} once all known nodes have been seen with that: a node that
 * is down is no member, and may return with an older release. A higher level takes a finalization.
 *
 * <p>The level is stored in partition 0, for nodes that start while another is down. Each node also
 * keeps it in a file, so that after a restart it depends on no other node. Thread-safe.
 */
public final class FeatureLevelLatch {
  /** The name of the file, in the store's directory. */
  public static final String FILE_NAME = "feature-level";

  /** The highest level that opens without a finalization. */
  public static final int LAST_AUTOMATIC_LEVEL = 5;

  private static final Logger log = LoggerFactory.getLogger(FeatureLevelLatch.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final Store store;
  private final Path file;
  private final ClusterMembership membership;
  private final RollingUpgradeGate gate;
  private final CompletableFuture<Void> firstResult = new CompletableFuture<>();
  private final AtomicBoolean hasLoggedWait = new AtomicBoolean();

  /** Guarded by {@link #fileLock}. */
  private int levelInFile;

  private final Object fileLock = new Object();

  /** Limits the node's gate to the level in the file. Create it before the gate is used. Blocks. */
  public FeatureLevelLatch(ActorSystem<?> system, Store store, Path file) {
    this.system = system;
    this.store = store;
    this.file = file;
    this.membership = ClusterMembership.of(system);
    this.gate = new RollingUpgradeGate(system);
    this.levelInFile = read(file);
    membership.setConfirmedLevel(levelInFile);
  }

  /** Writes the file of a node that is not running. */
  public static void write(Path file, int level) throws IOException {
    DurableFile.write(file, level + "\n");
  }

  /** The key of the level in partition 0. */
  public static byte[] key() {
    return KeyFamily.FEATURE_LEVEL.key().build();
  }

  /** The level up to which features are open. */
  public int level() {
    return membership.confirmedLevel();
  }

  /**
   * Opens the gate as far as the directory is finalized, if the whole store is on this node alone,
   * as in a new or restored cluster.
   */
  public void openIfAlone() {
    if (IntStream.range(0, store.partitions()).allMatch(store::hasVotingReplica)
        && Set.copyOf(store.replicas().knownNodes()).size() == 1) {
      open(Math.max(LAST_AUTOMATIC_LEVEL, store.finalizedLevel()));
    }
  }

  /**
   * Checks in the background until the level is stored.
   *
   * @param knownNodes the names of all nodes that have not been removed, whether they are up or not
   * @return completes when it is first known whether the gate is open
   */
  public CompletableFuture<Void> start(Supplier<CompletionStage<List<String>>> knownNodes) {
    if (level() >= LAST_AUTOMATIC_LEVEL) {
      firstResult.complete(null);
    }
    // Also with a level in the file: a restored or recovered partition 0 has none.
    checkUntilStored(knownNodes);
    store
        .recovery()
        .local()
        .onRecovery(
            recovery -> {
              if (recovery.partition() == 0) {
                checkUntilStored(knownNodes);
              }
            });
    return firstResult.copy();
  }

  /** Adopts a level that partition 0 has. Blocks. */
  public void confirm(int level) {
    if (level > LAST_AUTOMATIC_LEVEL) {
      try {
        store.finalizeDirectory(level);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot finalize the store's directory", e);
      }
    }
    open(level);
    writeFile(level);
  }

  private void checkUntilStored(Supplier<CompletionStage<List<String>>> knownNodes) {
    var unused =
        Stages.done()
            .thenCompose(start -> check(knownNodes))
            .thenApplyAsync(
                stored -> {
                  boolean isConfirmed = stored >= LAST_AUTOMATIC_LEVEL;
                  if (isConfirmed) {
                    confirm(stored);
                  }
                  firstResult.complete(null);
                  return isConfirmed;
                },
                system.dispatchers().lookup(DispatcherSelector.blocking()))
            .whenComplete(
                (isConfirmed, failure) -> {
                  if (failure != null) {
                    log.debug("Cannot confirm the feature level yet", failure);
                  }
                  if (failure != null || !isConfirmed) {
                    system
                        .scheduler()
                        .scheduleOnce(
                            RETRY_DELAY,
                            () -> checkUntilStored(knownNodes),
                            system.executionContext());
                  }
                });
  }

  /** Returns the level that partition 0 has now; 0 while a member is too old to ask. */
  private CompletionStage<Integer> check(Supplier<CompletionStage<List<String>>> knownNodes) {
    if (!gate.membersHaveLevel(LAST_AUTOMATIC_LEVEL)) {
      return CompletableFuture.completedStage(0);
    }
    if (level() >= LAST_AUTOMATIC_LEVEL) {
      return raiseStoredLevel(level());
    }
    return knownNodes
        .get()
        .thenCompose(
            nodes -> {
              List<String> awaited =
                  nodes.stream()
                      .filter(node -> !gate.isMemberWithLevel(node, LAST_AUTOMATIC_LEVEL))
                      .toList();
              if (awaited.isEmpty() && !nodes.isEmpty()) {
                open(LAST_AUTOMATIC_LEVEL);
              }
              return raiseStoredLevel(level())
                  .thenApply(
                      stored -> {
                        if (stored < LAST_AUTOMATIC_LEVEL
                            && !awaited.isEmpty()
                            && !hasLoggedWait.getAndSet(true)) {
                          log.info(
                              "New features wait until these nodes are up and upgraded, or removed: {}",
                              awaited);
                        }
                        return stored;
                      });
            });
  }

  private CompletionStage<Integer> raiseStoredLevel(int level) {
    return store
        .getAtLeader(0, List.of(key()))
        .thenCompose(
            values -> {
              int stored = values.get(0).map(Ints::fromByteArray).orElse(0);
              if (stored >= level) {
                return CompletableFuture.completedStage(Math.min(stored, Feature.highestLevel()));
              }
              WriteBatch batch =
                  WriteBatch.builder()
                      .requireUnchanged(key(), values.get(0))
                      .put(key(), Ints.toByteArray(level))
                      .build();
              return store.writeAtLeader(0, batch).thenApply(done -> level);
            });
  }

  private synchronized void open(int level) {
    membership.setConfirmedLevel(Math.max(level, level()));
    firstResult.complete(null);
  }

  private void writeFile(int level) {
    synchronized (fileLock) {
      if (level <= levelInFile) {
        return;
      }
      log.info("All nodes have feature level {}", level);
      try {
        write(file, level);
        levelInFile = level;
      } catch (IOException e) {
        log.warn("Cannot write {}: {}", file, e.toString());
      }
    }
  }

  private static int read(Path file) {
    try {
      return Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
    } catch (IOException | NumberFormatException e) {
      log.warn("Cannot read {}; asking the cluster instead: {}", file, e.toString());
      return 0;
    }
  }
}
