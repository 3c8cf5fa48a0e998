package dev.staffetta.wire;

import dev.staffetta.model.Refusal;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the new state, replies and effects of a session while it handles one input. Each
 * protocol's subclass adds methods for its own replies.
 *
 * <p>Mutable; confined to one call of the session's state machine, on its thread.
 *
 * @param <T> the protocol's turn
 * @param <S> the session's state, immutable
 * @param <R> replies
 * @param <P> what effects are carried out with
 */
public abstract class StepBuilder<T extends StepBuilder<T, S, R, P>, S, R, P> {
  private final Instant now;
  private final List<R> replies = new ArrayList<>(2);
  private final List<PendingEffect<T, P, ?>> asked = new ArrayList<>(2);
  private S state;

  protected StepBuilder(S state, Instant now) {
    this.state = state;
    this.now = now;
  }

  /** All that was decided. */
  public final SessionStep<S, R, PendingEffect<T, P, ?>> step() {
    return new SessionStep<>(state, replies, asked);
  }

  public final Instant now() {
    return now;
  }

  /** The session as it stands by now. */
  public final S state() {
    return state;
  }

  /** The session from now on. */
  public final void state(S newState) {
    state = newState;
  }

  /** Says something, after all that was said before. */
  public final void emit(R reply) {
    replies.add(reply);
  }

  /** Asks for something and goes on with the answer, or otherwise when that is no. */
  public final <A> void ask(
      SessionEffect<P, A> effect, Continuation<T, A> then, Continuation<T, Refusal> refused) {
    asked.add(new PendingEffect<>(effect, then, refused));
  }

  /** Starts what nobody waits for. */
  public final void start(SessionEffect<P, ?> effect) {
    ask(effect, (turn, answer) -> {}, (turn, refusal) -> {});
  }
}
