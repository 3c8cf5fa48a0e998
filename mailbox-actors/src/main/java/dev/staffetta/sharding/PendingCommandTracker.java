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
  private final Set<M> pendingCommands = Collections.newSetFromMap(new IdentityHashMap<>());
  private final EntityBacklogLimiter backlogLimiter = new EntityBacklogLimiter();

  private PendingCommandTracker() {}

  /** Wraps an entity's behavior so that its pending commands are tracked. */
  static <M extends EntityMessage> Behavior<M> of(
      Class<M> type, Function<PendingCommandTracker<M>, Behavior<M>> entity) {
    return Behaviors.setup(
        context -> {
          PendingCommandTracker<M> tracker = new PendingCommandTracker<>();
          return Behaviors.intercept(() -> tracker.interceptor(type), entity.apply(tracker));
        });
  }

  /**
   * Wraps the entity's command handler, so that a command is no longer tracked once it is handled.
   */
  <E, S> CommandHandler<M, E, S> seenBy(CommandHandler<M, E, S> handler) {
    return (state, command) -> {
      if (pendingCommands.remove(command)) {
        backlogLimiter.release(command);
      }
      return handler.apply(state, command);
    };
  }

  private BehaviorInterceptor<M, M> interceptor(Class<M> type) {
    return new BehaviorInterceptor<>(type) {
      @Override
      public Behavior<M> aroundReceive(
          TypedActorContext<M> context, M command, ReceiveTarget<M> target) {
        if (!(command instanceof EntityMessage.LocalOnly) && !pendingCommands.contains(command)) {
          if (!backlogLimiter.tryAdmit(command)) {
            return Behaviors.same();
          }
          pendingCommands.add(command);
        }
        return target.apply(context, command);
      }

      @Override
      public Behavior<M> aroundSignal(
          TypedActorContext<M> context, Signal signal, SignalTarget<M> target) {
        if (signal instanceof PostStop) {
          pendingCommands.forEach(
              command ->
                  command.refuse(
                      Refusal.Code.UNAVAILABLE,
                      "the entity stopped before it read the command, try again"));
          pendingCommands.clear();
        }
        return target.apply(context, signal);
      }
    };
  }
}
