package dev.staffetta.sharding;

import dev.staffetta.journal.SpaceFreeingEvent;
import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Commands that are decided in order, each on the state that the previous ones produced, and
 * persisted in one write. Owned by one entity actor and used only on its thread.
 */
public final class CommandBatch<S, C extends SpaceFreeingEvent, X> {
  private final X context;
  private final BooleanSupplier hasRoom;
  private final BiFunction<S, C, S> application;
  private final List<EntityCommand<S, C, X, ?>> commands = new ArrayList<>();
  private final List<C> changes = new ArrayList<>();
  private final List<Runnable> answers = new ArrayList<>();
  private S state;
  private int weightInBytes;

  /**
   * An empty batch that starts from a state.
   *
   * @param hasRoom whether the disk has room; if not, a command that adds to it is refused, so that
   *     no entity has to end over a write that the store refuses
   * @param application how a change changes a state
   */
  CommandBatch(S state, X context, BooleanSupplier hasRoom, BiFunction<S, C, S> application) {
    this.state = state;
    this.context = context;
    this.hasRoom = hasRoom;
    this.application = application;
  }

  /** Decides a command; empty: its answer comes later. */
  public <R> Optional<EntityReply<R>> take(EntityCommand<S, C, X, R> command) {
    commands.add(command);
    weightInBytes += command.weightInBytes();
    CommandDecision<C, R> decision = decide(command);
    for (C change : decision.changes()) {
      state = application.apply(state, change);
      changes.add(change);
    }
    decision.answer().ifPresent(answer -> answers.add(() -> command.replyTo().tell(answer)));
    return decision.answer();
  }

  private <R> CommandDecision<C, R> decide(EntityCommand<S, C, X, R> command) {
    try {
      CommandDecision<C, R> decision = command.decide(state, context);
      if (!hasRoom.getAsBoolean()
          && !decision.changes().stream().allMatch(SpaceFreeingEvent::freesSpace)) {
        throw new Refusal(Refusal.Code.UNAVAILABLE, "the disk is nearly full");
      }
      return decision;
    } catch (Refusal refusal) {
      return new CommandDecision<>(List.of(), Optional.of(EntityReply.refused(refusal)));
    }
  }

  /** Does this too once all is written. */
  public void afterWrite(Runnable action) {
    answers.add(action);
  }

  /** The state after the commands so far. */
  public S state() {
    return state;
  }

  /** What is to be written. */
  List<C> changes() {
    return changes;
  }

  /** The commands taken. */
  List<EntityCommand<S, C, X, ?>> commands() {
    return commands;
  }

  /** About how much is to be written. */
  int weightInBytes() {
    return weightInBytes;
  }

  /** All is written: answers every command that has an answer. */
  void answer() {
    answers.forEach(Runnable::run);
  }

  /** It could not be written, or nobody knows: tells every command so. */
  void refuse() {
    for (EntityCommand<S, C, X, ?> command : commands) {
      refuse(command);
    }
  }

  /** Tells a command that it may be sent again. */
  static <R> void refuse(EntityCommand<?, ?, ?, R> command) {
    command.replyTo().tell(EntityReply.unavailable());
  }
}
