package dev.staffetta.node;

import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Switches a store that an earlier release wrote to volumes and compressed log entries, once all
 * nodes run this release. Until then the node can be rolled back.
 */
final class StoreFormatUpgrade {
  private static final Logger log = LoggerFactory.getLogger(StoreFormatUpgrade.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private StoreFormatUpgrade() {}

  /**
   * Checks periodically until it is cancelled.
   *
   * @param blocking an executor that may block on file writes
   */
  static Cancellable start(ActorSystem<?> system, Store store, Executor blocking) {
    RollingUpgradeGate gate = new RollingUpgradeGate(system);
    Runnable check = () -> check(store, gate);
    return system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO, INTERVAL, check, ExecutionContext.fromExecutor(blocking));
  }

  private static void check(Store store, RollingUpgradeGate gate) {
    boolean isUpgraded = gate.isOpenAndUp(Feature.STORE_FORMAT_2);
    if (isUpgraded && !store.usesVolumes()) {
      upgrade(store);
    }
    // A node that is down may return with the previous release, and must be able to read the log.
    store.setAcceptsCompressedChunks(
        isUpgraded
            && store.usesVolumes()
            && (store.acceptsCompressedChunks() || gate.areMembers(store.replicas().knownNodes())));
  }

  private static void upgrade(Store store) {
    try {
      store.enableVolumes();
      log.info(
          "All nodes are upgraded: the store now has format 2, which earlier releases cannot open");
    } catch (IOException e) {
      log.warn("Cannot upgrade the format of the store: {}", e.toString());
    }
  }
}
