package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The base class of entities whose state is in the store. Commands ({@link EntityCommand}) that
 * arrive during a write are decided together, each on the state that the previous ones produced,
 * and persisted in one write. Queries ({@link StateQuery}), and commands that turn out to change
 * nothing, are answered once the state is confirmed to be current. A crash leaves only the changes
 * of complete writes; waiting callers are told to retry.
 *
 * <p>A concrete entity supplies its state, its changes, its messages, and what follows from them.
 *
 * @param <M> what it is told
 * @param <C> what is written of it
 * @param <S> its state
 * @param <X> what its decisions and answers depend on beside the state
 */
public abstract class StoredEntity<M extends EntityMessage, C extends StateChange<S>, S, X>
    extends EventSourcedBehavior<M, C, S> {
  private static final int BATCH_BYTES = 256 * 1024;

  private final StartContext<M> start;
  private final EntityHost<M> place;
  private final InternalMessages<M> own;
  private final int snapshotEvery;

  // What follows is this incarnation's alone and is used on the actor's thread only.

  private final ConsistentReadQueue<StateQuery<S, X, ?>> questions;
  private final Queue<EntityCommand<S, C, X, ?>> gathered = new ArrayDeque<>();
  private final EntityBacklogLimiter room = new EntityBacklogLimiter();
  private Optional<CommandBatch<S, C, X>> writing = Optional.empty();
  private boolean isFlushDue;

  /** What an entity's actor begins with. */
  public record StartContext<M extends EntityMessage>(
      PendingCommandTracker<M> arrivals, ActorContext<M> context, TimerScheduler<M> timers) {}

  /**
   * What an entity tells itself, among the messages of its kind.
   *
   * @param storeSaid what the store has, see {@link StoreCheckResult}
   * @param flush write what has gathered
   * @param stop leave; its shard says so too
   */
  public record InternalMessages<M>(Function<OptionalLong, M> storeSaid, M flush, M stop) {}

  /** What the store has of the entity, read after it was sure that its node leads. */
  public interface StoreCheckResult extends EntityMessage.LocalOnly {
    /** Of the last change; empty: nobody can say. */
    OptionalLong sequenceNumber();
  }

  /** An entity's actor. */
  public static <M extends EntityMessage> Behavior<M> start(
      Class<M> type, Function<StartContext<M>, Behavior<M>> entity) {
    return PendingCommandTracker.of(
        type,
        arrivals ->
            Behaviors.setup(
                context ->
                    Behaviors.withTimers(
                        timers -> entity.apply(new StartContext<>(arrivals, context, timers)))));
  }

  /**
   * An entity.
   *
   * @param persistenceId what its changes are filed under
   * @param snapshotEvery so many changes
   */
  protected StoredEntity(
      String persistenceId,
      StartContext<M> start,
      EntityHost<M> place,
      InternalMessages<M> own,
      int snapshotEvery) {
    super(PersistenceId.ofUniqueId(persistenceId));
    this.start = start;
    this.place = place;
    this.own = own;
    this.snapshotEvery = snapshotEvery;
    this.questions = new ConsistentReadQueue<>(start.context(), place, own.storeSaid());
  }

  /**
   * What decisions and answers depend on now.
   *
   * @param lastChange sequence number of the entity's last change; 0: it has none
   */
  protected abstract X decisionContext(long lastChange);

  /** Does what one of its own messages is for. */
  protected abstract Effect<C, S> onOther(S state, M message);

  /** Empty for an entity whose type bounds its number in another way. */
  protected Optional<ResidentEntities.Footprint<M>> footprint(S state) {
    return Optional.empty();
  }

  /** A write gets no further command once it weighs so much. */
  protected int batchBytes() {
    return BATCH_BYTES;
  }

  /** Decides a command; an entity may note what else follows from it, or have it wait. */
  protected void decide(CommandBatch<S, C, X> batch, EntityCommand<S, C, X, ?> command) {
    batch.take(command);
  }

  /** The state after a change that was decided; an entity may note whom it will tell of it. */
  protected S changed(S before, C change) {
    return change.applyTo(before);
  }

  /** The state is there, from before: what it says is unfinished may go on. */
  protected void recovered(S state) {}

  /** Something was written; then those are answered who asked for it. */
  protected void written(S state) {}

  /** Questions were answered, and the state is the current one. */
  protected void confirmed(S state) {}

  /** The actor ends: whoever waits for more than a write or an answer is to be told. */
  protected void ended() {}

  @Override
  public final CommandHandler<M, C, S> commandHandler() {
    return start.arrivals().seenBy(this::onMessage);
  }

  @SuppressWarnings("unchecked") // Its messages are about its own state.
  private Effect<C, S> onMessage(S state, M message) {
    if (message instanceof EntityRequest<?>) {
      footprint(state).ifPresent(size -> place.touch(start.context().getSelf(), size));
    }
    if (message instanceof EntityCommand<?, ?, ?, ?> command) {
      enqueue((EntityCommand<S, C, X, ?>) command);
      return Effect().none();
    } else if (message instanceof StateQuery<?, ?, ?> question) {
      questions.add((StateQuery<S, X, ?>) question);
      return Effect().none();
    } else if (message instanceof StoreCheckResult said) {
      onStoreSaid(state, said);
      return Effect().none();
    } else if (message.equals(own.flush())) {
      return flush(state);
    }
    return message.equals(own.stop()) ? Effect().stop() : onOther(state, message);
  }

  /**
   * What is about to be written was applied when it was decided. Pekko does so once more, and looks
   * only at the state after all of it.
   */
  @Override
  public final EventHandler<S, C> eventHandler() {
    return (state, change) ->
        writing.map(CommandBatch::state).orElseGet(() -> change.applyTo(state));
  }

  @Override
  public final RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(snapshotEvery, 1).withDeleteEventsOnSnapshot();
  }

  @Override
  public final SignalHandler<S> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::recovered)
        .onSignal(PostStop.instance(), state -> refuseAll())
        .build();
  }

  // Commands: gather, decide, write, answer.

  /** Has a command decided and written with the next ones, if there is room for it. */
  protected final void enqueue(EntityCommand<S, C, X, ?> command) {
    if (room.tryAdmit(command)) {
      gathered.add(command);
      flushSoon();
    }
  }

  /** Behind all commands that have come meanwhile, so that they are gathered first. */
  private void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      start.context().getSelf().tell(own.flush());
    }
  }

  private Effect<C, S> flush(S state) {
    isFlushDue = false;
    CommandBatch<S, C, X> batch =
        new CommandBatch<>(
            state,
            decisionContext(lastSequenceNumber(start.context())),
            place::hasRoom,
            this::changed);
    while (!gathered.isEmpty()
        && batch.weightInBytes() < batchBytes()
        && (batch.changes().isEmpty() || !gathered.peek().beginsWrite())) {
      EntityCommand<S, C, X, ?> next = gathered.poll();
      room.release(next);
      decide(batch, next);
    }
    if (!gathered.isEmpty()) {
      flushSoon();
    }
    if (batch.changes().isEmpty()) {
      if (!batch.commands().isEmpty()) {
        questions.add(batch);
      }
      return Effect().none();
    }
    writing = Optional.of(batch);
    return Effect()
        .persist(batch.changes())
        .thenRun(
            after -> {
              writing = Optional.empty();
              written(after);
              batch.answer();
            });
  }

  // Questions: nothing is told that may be old.

  private void onStoreSaid(S state, StoreCheckResult said) {
    long lastChange = lastSequenceNumber(start.context());
    boolean isCurrent =
        questions.onStoreChecked(
            said.sequenceNumber(),
            lastChange,
            question -> answer(question, state, decisionContext(lastChange)));
    if (isCurrent) {
      confirmed(state);
    } else {
      requestPassivation();
    }
  }

  /** Answers a question; an entity may note what else follows from it, or have it wait. */
  protected <R> void answer(StateQuery<S, X, R> question, S state, X context) {
    try {
      R answer = question.answer(state, context);
      question
          .chunked(answer, state)
          .ifPresentOrElse(
              parcel -> ChunkedReplySender.answer(start.context(), question.replyTo(), parcel),
              () -> question.replyTo().tell(EntityReply.done(answer)));
    } catch (Refusal refusal) {
      question.refuse(refusal.code(), refusal.getMessage());
    }
  }

  // Its end.

  /** Whether nobody waits for it. */
  protected final boolean isIdle() {
    return gathered.isEmpty() && questions.isEmpty();
  }

  /** Asks its shard to let it go, losing no message. */
  protected final void requestPassivation() {
    place.passivate(start.context().getSelf());
  }

  private void refuseAll() {
    writing.ifPresent(CommandBatch::refuse);
    gathered.forEach(CommandBatch::refuse);
    questions.refuseAll();
    place.release(start.context().getSelf());
    ended();
  }
}
