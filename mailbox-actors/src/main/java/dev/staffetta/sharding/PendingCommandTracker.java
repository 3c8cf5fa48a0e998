package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;

/**
 * Tracks the commands that an entity has received but not yet handled because it is recovering or
 * writing, up to the capacity of its {@link EntityBacklogLimiter}. Pekko drops them when the entity
 * stops, as it does when a write fails or its partition's leadership moves. This class refuses them
 * instead, so that senders retry immediately and not after a timeout.
 *
 * <p>Owned by one entity actor and used only on its thread.
 *
 * @param <M> the commands
 */
final class PendingCommandTracker<M extends EntityMessage> {
  private final Set<M> notSeen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final EntityBacklogLimiter room = new EntityBacklogLimiter();

  private PendingCommandTracker() {}

  /** Makes an entity whose commands are not forgotten. */
  static <M extends EntityMessage> Behavior<M> of(
      Class<M> type, Function<PendingCommandTracker<M>, Behavior<M>> entity) {
    return Behaviors.setup(
        context -> {
          PendingCommandTracker<M> arrivals = new PendingCommandTracker<>();
          return Behaviors.intercept(() -> arrivals.gate(type), entity.apply(arrivals));
        });
  }

  /** The entity's command handler; each command counts as seen from then on. */
  <E, S> CommandHandler<M, E, S> seenBy(CommandHandler<M, E, S> handler) {
    return (state, command) -> {
      if (notSeen.remove(command)) {
        room.release(command);
      }
      return handler.apply(state, command);
    };
  }

  private BehaviorInterceptor<M, M> gate(Class<M> type) {
    return new BehaviorInterceptor<>(type) {
      @Override
      public Behavior<M> aroundReceive(
          TypedActorContext<M> context, M command, ReceiveTarget<M> target) {
        if (!(command instanceof EntityMessage.LocalOnly) && !notSeen.contains(command)) {
          if (!room.tryAdmit(command)) {
            return Behaviors.same();
          }
          notSeen.add(command);
        }
        return target.apply(context, command);
      }

      @Override
      public Behavior<M> aroundSignal(
          TypedActorContext<M> context, Signal signal, SignalTarget<M> target) {
        if (signal instanceof PostStop) {
          notSeen.forEach(
              command ->
                  command.refuse(
                      Refusal.Code.UNAVAILABLE,
                      "the entity stopped before it read the command, try again"));
          notSeen.clear();
        }
        return target.apply(context, signal);
      }
    };
  }
}
