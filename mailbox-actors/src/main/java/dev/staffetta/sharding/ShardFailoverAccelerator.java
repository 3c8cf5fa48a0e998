package dev.staffetta.sharding;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Pekko's sharding resume as soon as possible after a node is removed. By default a region
 * asks again for a shard's location after 250 ms, and coordinators that restart because they were
 * on the dead node do not reply for 500 ms.
 *
 * <p>This sends Pekko's own internal messages, which it accepts at any time: sent too early, they
 * change nothing. If another Pekko version uses other messages, Pekko's own delays apply.
 */
final class ShardFailoverAccelerator {
  private static final Logger log = LoggerFactory.getLogger(ShardFailoverAccelerator.class);

  /**
   * When to send the messages, in milliseconds after the removal. Pekko is ready for them after
   * some tens of milliseconds, or more.
   */
  private static final long[] SEND_DELAYS_MILLIS = {20, 50, 90, 140, 200, 280, 380, 500};

  private static final String COORDINATOR_PATHS =
      "/system/sharding/*Coordinator/singleton/coordinator";

  /** Makes a shard region retry all its pending requests. */
  static final Optional<Object> ASK_AGAIN = internalMessage("ShardRegion$Retry$");

  /** Makes a coordinator that has recovered its state begin to answer. */
  static final Optional<Object> BEGIN =
      internalMessage("ShardCoordinator$Internal$StateInitialized$");

  private ShardFailoverAccelerator() {}

  /** Loads one of Pekko's internal messages by reflection, because they are not public API. */
  private static Optional<Object> internalMessage(String name) {
    try {
      return Optional.of(
          Class.forName("org.apache.pekko.cluster.sharding." + name).getField("MODULE$").get(null));
    } catch (ReflectiveOperationException e) {
      log.warn("Mailbox failover will be slower: Pekko has no {}", name);
      return Optional.empty();
    }
  }

  /** Speeds up the failover after a node was just removed. */
  static void begin(ActorSystem system) {
    for (long millis : SEND_DELAYS_MILLIS) {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> sendRetries(system));
    }
  }

  private static void sendRetries(ActorSystem system) {
    BEGIN.ifPresent(
        begin -> system.actorSelection(COORDINATOR_PATHS).tell(begin, ActorRef.noSender()));
    ClusterSharding sharding = ClusterSharding.get(system);
    ASK_AGAIN.ifPresent(
        again ->
            sharding
                .getShardTypeNames()
                .forEach(type -> sharding.shardRegion(type).tell(again, ActorRef.noSender())));
  }
}
