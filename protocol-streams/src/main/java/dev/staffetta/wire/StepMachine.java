package dev.staffetta.wire;

import java.time.Instant;

/**
 * A {@link SessionMachine} whose inputs apply themselves to the protocol's step builder. All
 * protocols here are written this way.
 *
 * @param <T> the protocol's turn
 * @param <S> state, immutable
 * @param <R> replies
 * @param <P> what effects are carried out with
 */
public interface StepMachine<T extends StepBuilder<T, S, R, P>, S, R, P>
    extends SessionMachine<S, SessionInput<T>, R, PendingEffect<T, P, ?>> {
  /** A new connection's turn, with the greeting. */
  T greeting(ConnectionInfo connection, Instant now);

  /** A turn that begins as the session stands. */
  T newStep(S state, Instant now);

  /** Whether the farewell was said: whatever comes then is nobody's. */
  boolean isClosed(S state);

  @Override
  default SessionStep<S, R, PendingEffect<T, P, ?>> start(ConnectionInfo connection, Instant now) {
    return greeting(connection, now).step();
  }

  @Override
  default SessionStep<S, R, PendingEffect<T, P, ?>> on(
      S state, SessionInput<T> input, Instant now) {
    T turn = newStep(state, now);
    if (!isClosed(state)) {
      input.on(turn);
    }
    return turn.step();
  }
}
