package dev.staffetta.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.InternalClusterAction;

/**
 * Makes Pekko's cluster run its periodic tasks at once instead of every 200 ms: detecting
 * unreachable members, gossiping, and removing downed members. Each task waits for the previous
 * one, and the entities of a dead node wait for the last. Running them more often all the time
 * would cost CPU time on an idle node.
 *
 * <p>The messages are Pekko's internal ones, which it accepts at any time.
 */
final class MemberRemovalAccelerator {
  private static final List<Object> TICK_MESSAGES =
      List.of(
          InternalClusterAction.ReapUnreachableTick$.MODULE$,
          InternalClusterAction.GossipTick$.MODULE$,
          InternalClusterAction.LeaderActionsTick$.MODULE$);

  /** Roughly the round-trip time to another node. */
  private static final long TICK_INTERVAL_MILLIS = 10;

  /** After this time, Pekko's normal intervals apply again. */
  private static final long MAX_DURATION_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Executor DELAYED_EXECUTOR =
      CompletableFuture.delayedExecutor(TICK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

  private MemberRemovalAccelerator() {}

  /** Triggers the cluster's tasks while a member remains to be removed, for at most two seconds. */
  static void begin(ActorSystem<?> system, BooleanSupplier isNeeded) {
    sendTicks(Cluster.get(system).clusterCore(), isNeeded, System.nanoTime());
  }

  private static void sendTicks(ActorRef cluster, BooleanSupplier isNeeded, long startNanos) {
    if (isNeeded.getAsBoolean() && System.nanoTime() - startNanos < MAX_DURATION_NANOS) {
      TICK_MESSAGES.forEach(tick -> cluster.tell(tick, ActorRef.noSender()));
      DELAYED_EXECUTOR.execute(() -> sendTicks(cluster, isNeeded, startNanos));
    }
  }
}
