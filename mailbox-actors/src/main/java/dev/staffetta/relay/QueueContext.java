package dev.staffetta.relay;

import dev.staffetta.config.RelayScheduleSettings;
import dev.staffetta.model.AccountId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The context shared by all components of a {@link RelayQueue}. Each component is used only on that
 * actor's thread.
 *
 * @param id the queue's id
 * @param owner the account that owns the contents of its items
 */
record QueueContext(
    String id,
    AccountId owner,
    Dependencies means,
    ActorContext<RelayQueueCommand> context,
    TimerScheduler<RelayQueueCommand> timers,
    QueueItemTransitions progress) {
  /** The collaborators and settings of a queue. */
  record Dependencies(
      Function<Function<QueueReader, Object>, CompletionStage<Object>> store,
      DeliveryConnection.Dependencies delivery,
      DsnSender reports,
      LocalCopy.Sink localCopies,
      HeldSenders heldSenders,
      IntSupplier partitions,
      RelayScheduleSettings schedule,
      Clock clock,
      Supplier<Duration> clockLead,
      LocalQueueRegistry running) {
    /** Reads from the store, off the actor's thread. */
    @SuppressWarnings("unchecked") // the value is the result of the given function
    <T> CompletionStage<T> read(Function<QueueReader, T> query) {
      return store.apply(query::apply).thenApply(value -> (T) value);
    }
  }

  RelayMeters meters() {
    return means.delivery().meters();
  }

  Instant now() {
    return means.clock().instant();
  }

  long millis() {
    return means.clock().millis();
  }

  /** Reads from the store, off the actor's thread. */
  <T> CompletionStage<T> read(Function<QueueReader, T> query) {
    return means.read(query);
  }
}
