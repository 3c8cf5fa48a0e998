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
public interface TurnMachine<T extends SessionTurn<T, S, R, P>, S, R, P>
    extends SessionMachine<S, SessionInput<T>, R, Asked<T, P, ?>> {
  /** A new connection's turn, with the greeting. */
  T greeting(Connection connection, Instant now);

  /** A turn that begins as the session stands. */
  T turn(S state, Instant now);

  /** Whether the farewell was said: whatever comes then is nobody's. */
  boolean isOver(S state);

  @Override
  default Step<S, R, Asked<T, P, ?>> start(Connection connection, Instant now) {
    return greeting(connection, now).step();
  }

  @Override
  default Step<S, R, Asked<T, P, ?>> on(S state, SessionInput<T> input, Instant now) {
    T turn = turn(state, now);
    if (!isOver(state)) {
      input.on(turn);
    }
    return turn.step();
  }
}
