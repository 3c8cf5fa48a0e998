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

  /** After the removal; what has to be waited for takes some tens of milliseconds, or more. */
  private static final long[] AT_MILLIS = {20, 50, 90, 140, 200, 280, 380, 500};

  private static final String COORDINATORS = "/system/sharding/*Coordinator/singleton/coordinator";

  /** To a region: ask again for all that waits. */
  static final Optional<Object> ASK_AGAIN = word("ShardRegion$Retry$");

  /** To a coordinator that knows where shards were: begin to answer. */
  static final Optional<Object> BEGIN = word("ShardCoordinator$Internal$StateInitialized$");

  private ShardFailoverAccelerator() {}

  /** They are not for other programs, so the compiler does not know them. */
  private static Optional<Object> word(String name) {
    try {
      return Optional.of(
          Class.forName("org.apache.pekko.cluster.sharding." + name).getField("MODULE$").get(null));
    } catch (ReflectiveOperationException e) {
      log.warn("Mailbox failover will be slower: Pekko has no {}", name);
      return Optional.empty();
    }
  }

  /** A node was removed just now. */
  static void begin(ActorSystem system) {
    for (long millis : AT_MILLIS) {
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> hurry(system));
    }
  }

  private static void hurry(ActorSystem system) {
    BEGIN.ifPresent(begin -> system.actorSelection(COORDINATORS).tell(begin, ActorRef.noSender()));
    ClusterSharding sharding = ClusterSharding.get(system);
    ASK_AGAIN.ifPresent(
        again ->
            sharding
                .getShardTypeNames()
                .forEach(type -> sharding.shardRegion(type).tell(again, ActorRef.noSender())));
  }
}
