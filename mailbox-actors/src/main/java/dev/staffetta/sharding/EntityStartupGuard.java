package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * The behavior of an entity before it starts: it may start only on the node that leads its
 * partition, once the partition is readable. Commands are buffered during this check, which takes
 * as long as a new leader needs to become ready; then they are passed to the entity or refused as
 * retryable. So a caller whose entity was started on the wrong node, or whose partition has no
 * quorum, is told immediately and does not time out.
 *
 * <p>Persists nothing. Buffered commands are lost only if the node is.
 *
 * @param <M> what the entity is told
 */
final class EntityStartupGuard<M extends EntityMessage> {
  /** About what an election and the first entry of a new leader take. */
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  private static final Duration RECHECK_INTERVAL = Duration.ofMillis(25);

  /** Commands that may wait; what comes beyond is to be sent again. */
  private static final int MAX_WAITING = 2_000;

  /** To itself. */
  private enum StartupSignal {
    LOOK,
    READABLE,
    UNREADABLE,
    TOO_LATE
  }

  private final int partition;
  private final PartitionAccess partitions;
  private final M stop;
  private final Supplier<Behavior<M>> entity;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final StashBuffer<Object> waiting;
  private final EntityBacklogLimiter room = new EntityBacklogLimiter();

  private EntityStartupGuard(
      int partition,
      PartitionAccess partitions,
      M stop,
      Supplier<Behavior<M>> entity,
      ActorRef<ClusterSharding.ShardCommand> shard,
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      StashBuffer<Object> waiting) {
    this.partition = partition;
    this.partitions = partitions;
    this.stop = stop;
    this.entity = entity;
    this.shard = shard;
    this.context = context;
    this.timers = timers;
    this.waiting = waiting;
  }

  /**
   * An entity that is about to start.
   *
   * @param stop what it is told when it has to leave
   * @param entity what it becomes
   * @param shard lets it leave without a command lost
   */
  static <M extends EntityMessage> Behavior<M> create(
      String entityId,
      PartitionAccess partitions,
      M stop,
      Supplier<Behavior<M>> entity,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    int partition = partitions.of(entityId);
    Behavior<Object> start =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        Behaviors.withStash(
                            MAX_WAITING,
                            waiting ->
                                new EntityStartupGuard<>(
                                        partition,
                                        partitions,
                                        stop,
                                        entity,
                                        shard,
                                        context,
                                        timers,
                                        waiting)
                                    .begin())));
    return Behaviors.setup(
        context ->
            isInShard(context, partition) && isReadable(partitions, partition)
                ? entity.get()
                : start.narrow());
  }

  /** Not so for a message that was on its way when a split moved the entity. */
  private static boolean isInShard(ActorContext<?> context, int partition) {
    return context.getSelf().path().parent().name().equals(Integer.toString(partition));
  }

  /** The usual case: another entity has already waited for this term's barrier. */
  private static boolean isReadable(PartitionAccess partitions, int partition) {
    return partitions.leads(partition)
        && partitions
            .barrier(partition)
            .handle((passed, failure) -> failure == null)
            .toCompletableFuture()
            .getNow(false);
  }

  private Behavior<Object> begin() {
    if (!isInShard(context, partition)) {
      return onWord(StartupSignal.TOO_LATE);
    }
    timers.startSingleTimer(StartupSignal.TOO_LATE, TIMEOUT);
    look();
    return Behaviors.receive(Object.class)
        .onMessage(StartupSignal.class, this::onWord)
        .onMessage(EntityMessage.class, this::hold)
        .build();
  }

  private void look() {
    if (partitions.leads(partition)) {
      context.pipeToSelf(
          partitions.barrier(partition),
          (passed, failure) -> failure == null ? StartupSignal.READABLE : StartupSignal.UNREADABLE);
    } else {
      timers.startSingleTimer(StartupSignal.LOOK, RECHECK_INTERVAL);
    }
  }

  private Behavior<Object> onWord(StartupSignal word) {
    return switch (word) {
      case LOOK -> {
        look();
        yield Behaviors.same();
      }
      case READABLE -> {
        timers.cancelAll();
        yield waiting.unstashAll(becomeEntity());
      }
      // The leader may have changed, or not be ready: a word more may tell.
      case UNREADABLE -> {
        timers.startSingleTimer(StartupSignal.LOOK, RECHECK_INTERVAL);
        yield Behaviors.same();
      }
      case TOO_LATE -> {
        timers.cancelAll();
        refuseWaiting();
        shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
        yield leaving();
      }
    };
  }

  private Behavior<Object> hold(EntityMessage message) {
    if (message.equals(stop)) {
      refuseWaiting();
      return Behaviors.stopped();
    }
    if (waiting.isFull()) {
      refuse(message);
    } else if (room.tryAdmit(message)) {
      waiting.stash(message);
    }
    return Behaviors.same();
  }

  /** Until the shard says that nothing more comes. */
  private Behavior<Object> leaving() {
    return Behaviors.receive(Object.class)
        .onMessage(StartupSignal.class, late -> Behaviors.same())
        .onMessage(
            EntityMessage.class,
            message -> {
              if (message.equals(stop)) {
                return Behaviors.stopped();
              }
              refuse(message);
              return Behaviors.same();
            })
        .build();
  }

  private void refuseWaiting() {
    waiting.forEach(message -> refuse((EntityMessage) message));
    waiting.clear();
  }

  private void refuse(EntityMessage message) {
    message.refuse(
        Refusal.Code.UNAVAILABLE, "this node is not the leader of its partition, try again");
  }

  /** No word of its own can come to the entity: no timer runs, no stage is open. */
  @SuppressWarnings("unchecked")
  private Behavior<Object> becomeEntity() {
    return (Behavior<Object>) (Behavior<?>) entity.get();
  }
}
