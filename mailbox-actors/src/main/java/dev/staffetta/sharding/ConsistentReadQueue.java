package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Holds an entity's queries until its state is confirmed to match the store: a stale entity, whose
 * node was cut off or whose partition moved, must not return outdated data. The same applies to
 * commands that turn out to change nothing, since no write confirms them. Requests that arrive
 * during a check wait for the next round and share it, so a busy entity checks rarely.
 *
 * <p>Owned by one entity actor and used only on its thread.
 *
 * @param <Q> the questions
 */
final class ConsistentReadQueue<Q extends EntityMessage> {
  private final Runnable askStore;
  private Round<Q> asked = new Round<>();
  private Round<Q> waiting = new Round<>();

  /** What is answered together. */
  private static final class Round<Q extends EntityMessage> {
    private final List<Q> questions = new ArrayList<>();
    private final List<CommandBatch<?, ?, ?>> unchanging = new ArrayList<>();

    boolean isEmpty() {
      return questions.isEmpty() && unchanging.isEmpty();
    }

    void refuse() {
      questions.forEach(
          question ->
              question.refuse(
                  Refusal.Code.UNAVAILABLE, "temporarily unavailable, try again later"));
      unchanging.forEach(CommandBatch::refuse);
    }
  }

  /**
   * @param storeSaid the command by which the entity is told what the store has: the sequence
   *     number of its last change, or that nobody can say. It gives it to {@link #onStoreChecked}
   */
  <M> ConsistentReadQueue(
      ActorContext<M> context, EntityHost<M> place, Function<OptionalLong, M> storeSaid) {
    this.askStore =
        () ->
            context.pipeToSelf(
                place.lastChange(),
                (number, failure) ->
                    storeSaid.apply(
                        failure == null ? OptionalLong.of(number) : OptionalLong.empty()));
  }

  /** Has a question wait. */
  void add(Q question) {
    waiting.questions.add(question);
    askUnlessAsked();
  }

  /** Has commands wait that were decided and change nothing: there is nothing to write. */
  void add(CommandBatch<?, ?, ?> unchanging) {
    waiting.unchanging.add(unchanging);
    askUnlessAsked();
  }

  private void askUnlessAsked() {
    if (asked.isEmpty() && !waiting.isEmpty()) {
      asked = waiting;
      waiting = new Round<>();
      askStore.run();
    }
  }

  /**
   * The store has answered.
   *
   * @param last change that it has; empty: nobody can say
   * @param mine the entity's own last change
   * @return whether the entity's state is the current one; if not, the questions are refused, and
   *     the entity has to go
   */
  boolean onStoreChecked(OptionalLong last, long mine, Consumer<Q> answer) {
    if (last.isEmpty() || last.getAsLong() > mine) {
      refuseAll();
      return false;
    }
    Round<Q> confirmed = asked;
    asked = new Round<>();
    confirmed.questions.forEach(answer);
    confirmed.unchanging.forEach(CommandBatch::answer);
    askUnlessAsked();
    return true;
  }

  boolean isEmpty() {
    return asked.isEmpty() && waiting.isEmpty();
  }

  /** The entity ends, or cannot be sure: whoever asked may ask again. */
  void refuseAll() {
    Round<Q> refused = asked;
    Round<Q> alsoRefused = waiting;
    asked = new Round<>();
    waiting = new Round<>();
    refused.refuse();
    alsoRefused.refuse();
  }
}
